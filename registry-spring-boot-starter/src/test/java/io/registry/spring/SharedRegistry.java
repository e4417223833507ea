package io.registry.spring;

import io.registry.junit.Registry;
import org.springframework.http.HttpMethod;
import org.springframework.web.client.RestClient;

/** One server for the test classes of a JVM, with which it ends. Tests use names of their own and mend their faults. */
public final class SharedRegistry {

    public static final Registry SERVER = Registry.started();

    private SharedRegistry() {}

    /** Calls a route below {@code /nacos/v3/admin}, and fails unless it succeeds. */
    static void administer(HttpMethod method, String pathAndQuery) {
        RestClient.create()
                .method(method)
                .uri("http://" + SERVER.serverAddr() + "/nacos/v3/admin" + pathAndQuery)
                .retrieve()
                .toBodilessEntity();
    }
}
