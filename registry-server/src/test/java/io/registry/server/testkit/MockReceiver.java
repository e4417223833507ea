package io.registry.server.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.EmptyWebhookSecretException;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A webhook or chat robot on loopback, which records the notifications for one target. Thread-safe. */
public final class MockReceiver implements AutoCloseable {

    /** Part of every URL. */
    public static final String TOKEN = "c0ffee-in-the-url";

    /** The Base64 of 32 bytes. */
    public static final String KEY = "YSBrZXkgb2YgdGhlIHRlc3RzLCBvZiAzMiBieXRlcyE=";

    private static final String SECRET = "whsec_" + KEY;
    private static final Duration SOON = Duration.ofSeconds(90);
    private static final JsonMapper JSON = new JsonMapper();

    private final String target;
    private final String format;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private final List<Call> accepted = new CopyOnWriteArrayList<>();
    private volatile Predicate<Call> fails = call -> false;
    private volatile HttpHandler failure = HttpExchange::close;

    /** One request, and when it arrived by {@link System#nanoTime}. */
    public record Call(String query, HttpHeaders headers, String body, long nanos) {

        public JsonNode json() {
            return JSON.readTree(body);
        }

        public String id() {
            return headers.firstValue("webhook-id").orElseThrow();
        }

        public String type() {
            return json().path("type").asString("");
        }

        /** Returns a field of a webhook's event; empty if it has none. */
        public String data(String field) {
            return json().path("data").path(field).asString("");
        }

        /** Returns the text of a chat message in any format. */
        public String text() {
            JsonNode text = json().has("content") ? json().at("/content/text") : json().required("text");
            return (text.isObject() ? text.required("content") : text).asString();
        }

        private void verify() {
            try {
                new Webhook(SECRET).verify(body, headers.map());
            } catch (EmptyWebhookSecretException | WebhookVerificationException e) {
                throw new AssertionError("the signature of " + body, e);
            }
        }
    }

    /** Starts a receiver that accepts every call, in the way of its format. */
    public MockReceiver(String target, String format) {
        this.target = target;
        this.format = format;
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::receive);
        server.start();
    }

    /** Returns the arguments of a server that has these targets. */
    public static List<String> options(MockReceiver... receivers) {
        List<String> options = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (MockReceiver each : receivers) {
            names.add(each.target);
            options.add(each.option("url", each.url()));
            options.add(each.option("format", each.format));
            if (each.format.equals("json")) {
                options.add(each.option("secret", SECRET));
            }
        }
        options.add("--registry.notify.targets=" + String.join(",", names));
        return options;
    }

    public String option(String setting, String value) {
        return "--registry.notify." + target + "." + setting + "=" + value;
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/hook?token=" + TOKEN;
    }

    private void receive(HttpExchange exchange) throws IOException {
        Call call = new Call(
                Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), ""),
                HttpHeaders.of(exchange.getRequestHeaders(), (name, value) -> true),
                new String(exchange.getRequestBody().readAllBytes(), UTF_8),
                System.nanoTime());
        boolean failing = fails.test(call);
        HttpHandler failed = failure;
        calls.add(call);
        if (failing) {
            failed.handle(exchange);
            return;
        }
        accepted.add(call);
        String success = switch (format) {
            case "slack" -> "ok";
            case "feishu" -> "{\"code\":0,\"msg\":\"success\"}";
            case "dingtalk", "wecom" -> "{\"errcode\":0,\"errmsg\":\"ok\"}";
            default -> "thanks";
        };
        answer(200, success).handle(exchange);
    }

    public static HttpHandler answer(int status, String body, String... headers) {
        return exchange -> {
            for (int i = 0; i < headers.length; i += 2) {
                exchange.getResponseHeaders().add(headers[i], headers[i + 1]);
            }
            byte[] bytes = body.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        };
    }

    /** Returns a handler that never answers. */
    public HttpHandler silence() {
        return exchange -> {
            try {
                closed.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
    }

    /** From now on, gives these calls to a handler instead of accepting them. */
    public void fail(Predicate<Call> which, HttpHandler how) {
        failure = how;
        fails = which;
    }

    public void fail(HttpHandler how) {
        fail(call -> true, how);
    }

    public void recover() {
        fails = call -> false;
    }

    /** Returns all calls so far. The library of Standard Webhooks verifies those of a webhook. */
    public List<Call> calls() {
        return verified(calls);
    }

    /** The same for the calls that were accepted. */
    public List<Call> accepted() {
        return verified(accepted);
    }

    private List<Call> verified(List<Call> some) {
        List<Call> copy = List.copyOf(some);
        if (format.equals("json")) {
            copy.stream()
                    // The library refuses what was signed five minutes ago.
                    .filter(call -> System.nanoTime() - call.nanos() < SOON.toNanos())
                    .forEach(Call::verify);
        }
        return copy;
    }

    /** Returns the first accepted call that contains a text. */
    public Call await(String text) {
        return await(accepted, text);
    }

    /** Returns the first call that contains a text, even if it has failed. */
    public Call awaitAttempt(String text) {
        return await(calls, text);
    }

    private Call await(List<Call> among, String text) {
        Predicate<Call> fits = call -> call.body().contains(text);
        try {
            Await.until(target + " gets " + text, SOON, () -> among.stream().anyMatch(fits));
        } catch (AssertionError e) {
            throw new AssertionError(
                    e.getMessage() + ", but got "
                            + calls.stream().map(Call::body).toList(),
                    e);
        }
        return verified(among).stream().filter(fits).findFirst().orElseThrow();
    }

    @Override
    public void close() {
        closed.countDown();
        server.stop(0);
        threads.shutdownNow();
    }
}
