package io.registry.spring.estate;

import io.registry.api.NamingService;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.NamingFactory;
import io.registry.junit.Registry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A registry with log-in and short tokens, and its faults. Each lasts for a time, and is over when {@link #suffer} returns.
 *
 * <p><b>Threading</b>: one thread.
 */
final class FaultyRegistry implements AutoCloseable {

    private static final String ADMIN_PASSWORD = "a password of the tests";
    private static final String USER = "shop";
    private static final String PASSWORD = "shop-pass-1";

    /** Who overloads it, each with one call at a time. */
    private static final int LARGE_CALLERS = 4;

    private static final int SMALL_CALLERS = 48;
    private static final int BATCH = 1000;

    /** What came last is on disk by then: changes gather for a second. */
    private static final Duration KEPT_AFTER = Duration.ofSeconds(3);

    private final HttpClient http = HttpClient.newHttpClient();
    private final Registry registry = Registry.started(
            "--registry.access.clients=required",
            "--registry.access.admin-password=" + ADMIN_PASSWORD,
            "--registry.access.session-life=20s",
            "--registry.distro.snapshot-interval=1s",
            // Both fill up within a short run.
            "--registry.config.history.size=1MB",
            "--registry.flight-recorder.size=1MB",
            // Few commands may wait, so that further ones are refused.
            "--registry.limits.loop-queue=16");

    FaultyRegistry() {
        makeUser();
    }

    /** Returns what a client is configured with. */
    Properties clientProperties() {
        Properties client = registry.clientProperties();
        client.setProperty("username", USER);
        client.setProperty("password", PASSWORD);
        return client;
    }

    /** Returns what the server has printed last. */
    String log() {
        return registry.log();
    }

    /**
     * Has something happen for a time; afterwards clients may come again.
     *
     * @param meanwhile is done when it has begun
     */
    void suffer(Fault fault, Duration time, Runnable meanwhile) {
        switch (fault) {
            case KILLED -> {
                pass(KEPT_AFTER);
                registry.kill();
                meanwhile.run();
                pass(time);
                registry.start();
            }
            case EMPTIED -> {
                registry.kill();
                deleteData();
                meanwhile.run();
                pass(time);
                registry.start();
                makeUser();
            }
            case STOPPED -> {
                signal("STOP");
                meanwhile.run();
                pass(time);
                signal("CONT");
            }
            case OVERLOADED -> overload(time, meanwhile);
        }
    }

    @Override
    public void close() {
        registry.close();
    }

    private void makeUser() {
        administer("POST", "/v3/auth/user?username=" + USER + "&password=" + PASSWORD);
        administer("POST", "/v3/auth/role?username=" + USER + "&role=" + USER);
        administer("POST", "/v3/auth/permission?role=" + USER + "&resource=public:*:*&action=rw");
    }

    /** Makes a call that must succeed as the administrator, and returns the response's body. */
    String administer(String method, String pathAndQuery) {
        return send(method, pathAndQuery, HttpResponse.BodyHandlers.ofString());
    }

    /** Opens a change stream for a query, as the console does. It ends after a minute, unless it is closed before. */
    Stream<String> watch(String query) {
        String call = URLEncoder.encode(query, StandardCharsets.UTF_8);
        return send("GET", "/v3/admin/core/watch?timeoutSeconds=60&call=" + call, HttpResponse.BodyHandlers.ofLines());
    }

    private <T> T send(String method, String pathAndQuery, HttpResponse.BodyHandler<T> reader) {
        HttpResponse<T> answer =
                http.sendAsync(request(method, pathAndQuery), reader).join();
        if (answer.statusCode() != 200) {
            throw new IllegalStateException(pathAndQuery + ": " + answer.statusCode() + " " + answer.body());
        }
        return answer.body();
    }

    private HttpRequest request(String method, String pathAndQuery) {
        byte[] login = ("nacos:" + ADMIN_PASSWORD).getBytes(StandardCharsets.UTF_8);
        return HttpRequest.newBuilder(URI.create("http://" + registry.serverAddr() + "/nacos" + pathAndQuery))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                .timeout(Duration.ofSeconds(10))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
    }

    /** Some register as much as they may at once, again and again; the others have to wait for that, or are refused. */
    private void overload(Duration time, Runnable meanwhile) {
        long end = System.nanoTime() + time.toNanos();
        AtomicInteger refused = new AtomicInteger();
        List<Thread> callers = new ArrayList<>();
        for (int i = 0; i < LARGE_CALLERS; i++) {
            String ip = "127.8.0." + i;
            Properties client = clientProperties();
            client.setProperty("project.name", "much-" + i);
            callers.add(new Thread(() -> {
                try (NamingService naming = NamingFactory.createNamingService(client)) {
                    for (int round = 0; System.nanoTime() - end < 0; round++) {
                        count(refused, naming, batch(ip, round));
                    }
                }
            }));
        }
        for (int i = 0; i < SMALL_CALLERS; i++) {
            HttpRequest call = request("POST", "/v1/ns/instance?serviceName=little&ip=127.9.0." + i + "&port=80");
            callers.add(new Thread(() -> {
                while (System.nanoTime() - end < 0) {
                    int status = http.sendAsync(call, HttpResponse.BodyHandlers.discarding())
                            .handle((answer, failure) -> failure == null ? answer.statusCode() : 0)
                            .join();
                    if (status != 200) {
                        refused.incrementAndGet();
                    }
                }
            }));
        }
        callers.forEach(Thread::start);
        meanwhile.run();
        callers.forEach(FaultyRegistry::awaitEnd);
        System.out.println("calls refused or not answered: " + refused);
    }

    private static void count(AtomicInteger refused, NamingService naming, List<Instance> batch) {
        try {
            naming.batchRegisterInstance("much", ServiceKey.DEFAULT_GROUP, batch);
        } catch (RegistryException e) {
            refused.incrementAndGet();
        }
    }

    private static List<Instance> batch(String ip, int round) {
        return IntStream.rangeClosed(1, BATCH)
                .mapToObj(port -> Instance.builder(ip, port)
                        .metadata("round", Integer.toString(round))
                        .build())
                .toList();
    }

    Path dataDirectory() {
        Path cache = Path.of(registry.clientProperties().getProperty("registry.cache-directory"));
        return Objects.requireNonNull(cache.getParent()).resolve("data");
    }

    /** Only every fourth collection of the serial collector leaves no dead objects in place. */
    void collectGarbage() {
        run(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(registry.pid()),
                "GC.run\n".repeat(4));
    }

    private void deleteData() {
        try (Stream<Path> files = Files.walk(dataDirectory())) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void signal(String name) {
        // Of the shell, which each system has.
        run("sh", "-c", "kill -" + name + " " + registry.pid());
    }

    private static void run(String... command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException(String.join(" ", command) + ": " + output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static void awaitEnd(Thread caller) {
        try {
            caller.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** A fault lasts for a time: there is nothing to wait for. */
    private static void pass(Duration time) {
        try {
            TimeUnit.MILLISECONDS.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
