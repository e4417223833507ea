package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.config.ConfigKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigRequestsTest {
    private static final String BODY = "{\"dataId\":\"a\",\"group\":\"G\",\"content\":\"x\"}";
    private static final ConfigKey KEY = new ConfigKey("", "G", "a");

    private final GrpcFixture node = new GrpcFixture(GrpcConfig.Limits.DEFAULTS);

    @ParameterizedTest
    @ValueSource(strings = {"ConfigPublishRequest", "ConfigRemoveRequest"})
    void writeThatMayStillCommitIsAudited(String type) {
        List<String> audited = new ArrayList<>();
        node.core.witness = event -> {
            if (event instanceof RegistryEvent.Operated write) {
                audited.add(write.action() + " " + write.detail());
            }
        };
        Connection connection = node.connect().connection();

        assertThat(node.request(connection, type, BODY)).contains("\"resultCode\":200");
        node.core.logInOrder = false;
        assertThat(node.request(connection, type, BODY)).contains("out of order");

        assertThat(audited).containsExactly(type + " " + KEY, type + " outcome unknown: NO_LEADER " + KEY);
    }
}
