package io.registry.server.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.SdkConnection;
import io.registry.server.testkit.TestServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Carries out the steps of a {@link PinnedScript} against a server. */
final class ScriptPlayer implements AutoCloseable {

    private static final Duration WAIT_MAX = Duration.ofSeconds(30);
    private static final Pattern NOT_IN_URI = Pattern.compile("[^\\w%/?&=:,@*;+$!'()~.-]+");
    private static final Pattern COMPARED_TYPES = Pattern.compile("json|text/plain|^-$");
    private static final List<String> HEADERS = List.of(
            "Allow",
            "Cache-Control",
            "Pragma",
            "Expires",
            "Location",
            "Vary",
            "Content-Disposition",
            "Config-Type",
            "Content-MD5",
            "Last-Modified",
            "Encrypted-Data-Key",
            "Authorization");

    /** The script shows these headers only where they differ or are absent. */
    private static final Map<String, List<String>> USUAL =
            Map.of("Cache-Control", List.of("no-cache,no-store"), "Pragma", List.of("no-cache"));

    private record Mask(Pattern pattern, String replacement) {}

    private record Client(String id, SdkConnection connection) {}

    private final TestServer server;
    private final List<Mask> masks = new ArrayList<>();
    private final Map<String, Client> clients = new HashMap<>();
    private final Map<String, String> captured = new HashMap<>();
    private byte[] download = {};

    ScriptPlayer(TestServer server) {
        this.server = server;
    }

    void perform(String directive) {
        String[] words = withVariables(directive).split(" ", 2);
        switch (words[0]) {
            case "", "#" -> {}
            case "mask" -> {
                String[] parts = words[1].split(" => ", 2);
                masks.add(new Mask(Pattern.compile(parts[0]), parts[1]));
            }
            case "capture" -> {
                String[] parts = words[1].split(" ", 3);
                String response = exchange(server.http(), "GET", parts[1]);
                Matcher found = Pattern.compile(parts[2]).matcher(response);
                assertTrue(found.find(), () -> directive + ": " + response);
                captured.put(parts[0], found.group(1));
            }
            case "connect" -> connect(words[1].split(" ", 2)[0], words[1].endsWith(" silent"));
            case "disconnect" -> connection(words[1]).close();
            case "grpc" -> {
                String[] parts = words[1].split(" ", 3);
                Message response = connection(parts[0]).request(parts[1], parts[2]);
                assertEquals(200, response.resultCode(), () -> directive + ": " + response);
            }
            default ->
                throw new IllegalArgumentException(
                        "line: " + directive + " (expected: a request, mask, capture, connect, disconnect or grpc)");
        }
    }

    private void connect(String name, boolean silent) {
        SdkConnection connection =
                SdkConnection.open(server.port()).acks(silent ? SdkConnection.Acks.NONE : SdkConnection.Acks.SUCCESS);
        Client earlier = clients.put(name, new Client(connection.check().text("connectionId"), connection));
        if (earlier != null) {
            earlier.connection().close();
        }
        connection.setup(SdkConnection.SETUP.replace("unknown", name));
        connection.awaitPush("SetupAckRequest");
    }

    private SdkConnection connection(String name) {
        return Objects.requireNonNull(clients.get(name), name).connection();
    }

    /** Sends a request of the script, and returns the masked response. */
    String send(String line) {
        String[] parts = withVariables(line).split(" \\| ", -1);
        Map<String, String> headers =
                new HashMap<>(Map.of("Authorization", Administrator.AUTHORIZATION, "User-Agent", "pinned"));
        HttpRequest.BodyPublisher body = HttpRequest.BodyPublishers.noBody();
        String awaited = "";
        for (int i = 1; i < parts.length; i++) {
            String[] option = parts[i].split(": ?", 2);
            switch (option[0]) {
                case "until" -> awaited = option[1];
                case "form" -> {
                    body = HttpRequest.BodyPublishers.ofString(option[1]);
                    headers.putIfAbsent("Content-Type", "application/x-www-form-urlencoded");
                }
                case "upload" -> {
                    body = HttpRequest.BodyPublishers.ofByteArray(download);
                    headers.put("Content-Type", option[1]);
                }
                default -> headers.put(option[0], option[1]);
            }
        }
        String[] methodAndTarget = parts[0].split(" ", 2);
        Http http = server.http().anonymous().body(body).timeout(WAIT_MAX);
        headers.values().removeIf(String::isEmpty);
        for (Map.Entry<String, String> header : headers.entrySet()) {
            http = http.header(header.getKey(), header.getValue());
        }
        return masked(sendUntil(http, methodAndTarget[0], encode(methodAndTarget[1]), awaited));
    }

    private static String encode(String target) {
        return NOT_IN_URI
                .matcher(target)
                .replaceAll(text -> Http.encode(text.group()).replace("+", "%20"));
    }

    private String sendUntil(Http http, String method, String path, String awaited) {
        Deque<String> responses = new ArrayDeque<>();
        try {
            Await.until(awaited, WAIT_MAX, () -> {
                responses.add(exchange(http, method, path));
                return responses.getLast().contains(awaited);
            });
            return responses.getLast();
        } catch (AssertionError timeout) {
            // Becomes a difference, so that the rest of the script is still compared.
            return responses.getLast() + "\n" + timeout.getMessage();
        }
    }

    private String exchange(Http http, String method, String path) {
        HttpResponse<InputStream> response = http.stream(method, path, HttpResponse.BodyHandlers.ofInputStream())
                .join();
        String type = response.headers().firstValue("Content-Type").orElse("-");
        StringBuilder head = new StringBuilder(response.statusCode() + " " + type);
        for (String name : HEADERS) {
            List<String> values = response.headers().allValues(name);
            if (!values.equals(USUAL.getOrDefault(name, List.of()))) {
                head.append(" | " + name + ": " + String.join(", ", values));
            }
        }
        try (InputStream in = response.body()) {
            String body = read(type, in);
            return body.isEmpty() ? head.toString() : head + "\n" + body;
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + path, e);
        }
    }

    private String read(String type, InputStream in) throws IOException {
        if (type.contains("ndjson")) {
            // A change stream does not end, and its blank lines only keep it alive.
            BufferedReader stream = new BufferedReader(new InputStreamReader(in, UTF_8));
            return stream.lines().filter(line -> !line.isEmpty()).findFirst().orElse("");
        }
        if (COMPARED_TYPES.matcher(type).find()) {
            return new String(in.readAllBytes(), UTF_8);
        }
        download = in.readAllBytes();
        return download.length == 0 ? "" : "(not compared)";
    }

    private String withVariables(String line) {
        String text = line.replace("${port}", Integer.toString(server.port()))
                .replace("${raftPort}", Integer.toString(server.port() - 1000));
        for (Map.Entry<String, Client> client : clients.entrySet()) {
            text = text.replace("${" + client.getKey() + "}", client.getValue().id());
        }
        for (Map.Entry<String, String> value : captured.entrySet()) {
            text = text.replace("${" + value.getKey() + "}", value.getValue());
        }
        return text;
    }

    private String masked(String response) {
        String text = response;
        for (Map.Entry<String, Client> client : clients.entrySet()) {
            text = text.replace(client.getValue().id(), "<" + client.getKey() + ">");
        }
        for (Mask mask : masks) {
            text = mask.pattern().matcher(text).replaceAll(mask.replacement());
        }
        return text;
    }

    @Override
    public void close() {
        clients.values().forEach(client -> client.connection().close());
    }
}
