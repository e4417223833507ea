package io.registry.example;

import io.registry.junit.RegistryExtension;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A server for each test class, and the example programs that run against it. */
abstract class WithServer {

    @RegisterExtension
    static final RegistryExtension SERVER = RegistryExtension.create();

    /** Returns what the server shows of a service. */
    static String list(String service) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(
                        "http://" + SERVER.serverAddr() + "/nacos/v1/ns/instance/list?serviceName=" + service))
                .build();
        try {
            return HttpClient.newHttpClient()
                    .send(request, HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Starts a program by the command of the manual; without options, against the test's SERVER. */
    static Child start(String program, String... options) {
        List<String> shown =
                Objects.requireNonNull(Repository.commands(Repository.PROGRAMS).get(program), program);
        List<String> command = new ArrayList<>(options.length == 0 ? shown : shown.subList(0, 4));
        command.addAll(options.length == 0 ? List.of("--server", SERVER.serverAddr()) : List.of(options));
        return Child.start(Repository.root(), command);
    }
}
