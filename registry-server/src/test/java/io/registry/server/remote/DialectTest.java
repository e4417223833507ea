package io.registry.server.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.remote.RemoteServer.Product;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DialectTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            v1/console/server/state, 1.4.8,      NACOS_1,  true,  false, false, true,  false
            v1/console/server/state, 2.4.3,      NACOS_2,  true,  false, false, true,  false
            v1/console/server/state, 2.5.1,      NACOS_2,  true,  true,  false, true,  false
            v3/admin/core/state,     3.0.3,      NACOS_3,  false, true,  false, true,  true
            v3/admin/core/state,     3.2.0-BETA, NACOS_3,  false, true,  false, false, true
            v3/admin/core/state,     3.2.1,      NACOS_3,  false, true,  false, false, true
            v3/admin/core/state,     3.2.2,      NACOS_3,  false, true,  true,  false, true
            v3/admin/core/state,     3.3.2,      NACOS_3,  false, true,  true,  false, false
            v3/admin/core/state,     3.10,       NACOS_3,  false, true,  true,  false, false
            v3/admin/core/state,     2.5.1,      REGISTRY, true,  true,  true,  true,  false
            """)
    void theStatedVersionDecidesTheCalls(
            String state,
            String version,
            Product product,
            boolean allServices,
            boolean history,
            boolean named,
            boolean tagsInV1,
            boolean hidesSchemas)
            throws RemoteException {
        byte[] answer = ("{\"version\":\"" + version + "\"}").getBytes(UTF_8);

        assertThat(Dialect.of(state, Json.parse(answer), "there"))
                .returns(product, Dialect::product)
                .returns(allServices, Dialect::namesAllServices)
                .returns(history, Dialect::hasReleasesInHistory)
                .returns(named, Dialect::hasNamedReleases)
                .returns(tagsInV1, Dialect::servesTagsInV1)
                .returns(hidesSchemas, Dialect::hidesSchemas);
    }
}
