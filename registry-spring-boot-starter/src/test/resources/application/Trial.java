package application;

import com.netflix.appinfo.ApplicationInfoManager;
import com.netflix.discovery.StatusChangeEvent;
import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.spring.internal.config.ImportStatus;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Starts afresh with each text of a directory, then gives all to one busy application. It writes down what it sees. */
public class Trial {

    private static final List<String> EXECUTORS =
            List.of("executor", "jdkExecutor", "scopedExecutor", "applicationTaskExecutor");
    private static final List<String> POOLS = List.of("dataSource", "scopedPool", "archive");
    private static final String NAME = System.getProperty("spring.application.name");
    private static final String ENTRY = NAME + ".properties";

    private final Path directory;
    private final Set<String> failures = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ServerSocket redis = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

    private Trial(Path directory) throws IOException {
        this.directory = directory;
        threads.submit(this::answerPings);
    }

    public static void main(String[] arguments) {
        try {
            new Trial(Path.of(arguments[0])).run(Integer.parseInt(arguments[1]));
            System.exit(0);
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private void run(int steps) throws Exception {
        for (int step = 0; step < steps; step++) {
            try (ConfigurableApplicationContext fresh = start("file:" + file(step, "properties"), false)) {
                Files.write(file(step, "fresh"), RealBeans.values(fresh));
                if (step == 0) {
                    publish(fresh, Files.readString(file(0, "properties")));
                }
            }
        }
        ConfigurableApplicationContext running = start("registry:" + ENTRY, true);
        await("listed", () -> isListed(running));
        watchEurekaStatus(running);
        for (int step = 0; step < steps; step++) {
            changeUnderLoad(running, Files.readString(file(step, "properties")));
            Files.write(file(step, "running"), RealBeans.values(running));
            Files.write(file(step, "restartNeeded"), running.getBean(ImportStatus.class).restartNeeded());
        }
        Files.write(directory.resolve("failures"), failures);
    }

    private Path file(int step, String extension) {
        return directory.resolve(step + "." + extension);
    }

    private ConfigurableApplicationContext start(String location, boolean registered) {
        return SpringApplication.run(
                RealBeans.class,
                "--spring.config.import=" + location,
                "--spring.main.web-application-type=none",
                "--spring.task.execution.mode=force",
                "--spring.data.redis.repositories.enabled=false",
                "--spring.cloud.inetutils.ignored-interfaces=.*",
                "--registry.registration.enabled=false",
                "--registry.client.cache.directory=" + directory.resolve("cache"),
                "--cache.host-name=127.0.0.1",
                "--cache.port=" + redis.getLocalPort(),
                "--eureka.client.register-with-eureka=" + registered,
                "--eureka.client.fetch-registry=false",
                "--eureka.client.service-url.defaultZone=http://${registry.client.server-addr}/eureka/",
                "--eureka.instance.hostname=127.0.0.1",
                "--eureka.instance.ip-address=127.0.0.1");
    }

    /** Tasks and transactions begin before the change and end after it, and short calls go on all the time. */
    private void changeUnderLoad(BeanFactory beans, String text) throws Exception {
        CountDownLatch changed = new CountDownLatch(1);
        Map<Future<Boolean>, String> work = new HashMap<>();
        for (String name : EXECUTORS) {
            for (int count = 0; count < 20; count++) {
                FutureTask<Boolean> task = new FutureTask<>(() -> changed.await(5, TimeUnit.MINUTES));
                beans.getBean(name, Executor.class).execute(task);
                work.put(task, name);
            }
        }
        for (String name : POOLS) {
            Connection connection = RealBeans.connection(beans, name);
            work.put(threads.submit(() -> changed.await(5, TimeUnit.MINUTES) && query(connection)), name);
        }
        Future<?> calls = threads.submit(() -> {
            do {
                call(beans);
            } while (!changed.await(20, TimeUnit.MILLISECONDS));
            return null;
        });

        ImportStatus status = beans.getBean(ImportStatus.class);
        publish(beans, text + "\nscoped-executor.max-pool-size=many");
        await("rejected", () -> status.details().containsKey(ImportStatus.HELD_BACK));
        // The status of a change is complete when the next one, of only a comment, has been applied.
        for (String each : List.of(text + "\n# first", text + "\n# second")) {
            publish(beans, each);
            ConfigService config = beans.getBean(ConfigService.class);
            await("applied", () -> config.getLastGood(ENTRY, "").filter(good -> good.text().equals(each)).isPresent());
        }

        changed.countDown();
        calls.get();
        call(beans);
        work.forEach((task, name) -> expect(name, () -> task.get(1, TimeUnit.MINUTES)));
    }

    private void call(BeanFactory beans) {
        POOLS.forEach(name -> expect(name, () -> query(RealBeans.connection(beans, name))));
        expect("listener", beans.getBean(RealBeans.Listener.class)::accepts);
        expect("eureka", () -> isListed(beans));
        expect("cache", () -> {
            try (RedisConnection connection = beans.getBean(LettuceConnectionFactory.class).getConnection()) {
                return "PONG".equals(connection.ping());
            }
        });
    }

    private static boolean query(Connection connection) throws Exception {
        try (connection) {
            return connection.createStatement().execute("select 1");
        }
    }

    private static boolean isListed(BeanFactory beans) {
        return !beans.getBean(NamingService.class).selectInstances(NAME, true).isEmpty();
    }

    /** A short DOWN reaches the registry only now and then. */
    private void watchEurekaStatus(BeanFactory beans) {
        ApplicationInfoManager manager = beans.getBean(ApplicationInfoManager.class);
        manager.registerStatusChangeListener(new ApplicationInfoManager.StatusChangeListener() {
            @Override
            public String getId() {
                return "trial";
            }

            @Override
            public void notify(StatusChangeEvent event) {
                failures.add("eureka: " + event.getStatus());
            }
        });
    }

    private void expect(String name, Callable<Boolean> work) {
        try {
            if (!work.call()) {
                failures.add(name + ": a wrong result");
            }
        } catch (Exception e) {
            failures.add(name + ": " + e);
        }
    }

    private static void publish(BeanFactory beans, String text) {
        beans.getBean(ConfigService.class).publishConfig(ENTRY, "", text, "properties");
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(2)) {
                throw new TimeoutException(what);
            }
            Thread.sleep(20);
        }
    }

    /** Speaks as much of Redis's protocol as a client needs to connect and ping. */
    private Void answerPings() throws IOException {
        Map<String, String> answers = Map.of("HELLO", "-ERR unknown command", "CLIENT", "+OK", "PING", "+PONG");
        try (Socket client = redis.accept()) {
            threads.submit(this::answerPings);
            var lines = new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (answers.containsKey(line)) {
                    client.getOutputStream().write((answers.get(line) + "\r\n").getBytes(StandardCharsets.UTF_8));
                }
            }
        }
        return null;
    }
}
