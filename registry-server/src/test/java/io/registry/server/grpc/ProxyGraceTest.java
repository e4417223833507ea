package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.registry.api.model.ServiceKey;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How long the instances of a connection through a trusted proxy outlast it. */
class ProxyGraceTest {

    private static final String INSTANCE = "127.0.0.9:80";

    private GrpcFixture node = new GrpcFixture(GrpcConfig.Limits.DEFAULTS, "127.0.0.1");

    @Test
    void aClientThatDoesNotReturnIsListedForTenSeconds() {
        node.manager.closed(provider().connection());

        node.core.time.advance(Duration.ofSeconds(9));
        assertThat(listed()).containsExactly(INSTANCE);
        node.core.time.advance(Duration.ofSeconds(2));
        assertThat(listed()).isEmpty();
    }

    @Test
    void aClientThatReturnsStaysListed() {
        provider().stream().listener().onCancel();
        assertThat(listed()).containsExactly(INSTANCE);

        provider();
        assertThat(listed()).containsExactly(INSTANCE);
        node.core.time.advance(Duration.ofSeconds(11));
        assertThat(listed()).containsExactly(INSTANCE);
    }

    @Test
    void aDeregistrationOverTheNextConnectionEndsTheGrace() {
        node.manager.closed(provider().connection());
        send(provider(), "deregisterInstance");
        assertThat(listed()).isEmpty();

        node.manager.closed(provider().connection());
        send(node.connect(), "deregisterInstance");
        assertThat(listed()).isEmpty();
    }

    @Test
    void aClientThatEndsItsStreamOrIsEvictedGetsNoGrace() {
        provider().stream().listener().onHalfClose();
        assertThat(listed()).isEmpty();

        node.manager.evict(provider().connection(), Status.PERMISSION_DENIED);
        assertThat(listed()).isEmpty();
    }

    @Test
    void aConnectionFromAnotherAddressGetsNoGrace() {
        node = new GrpcFixture(GrpcConfig.Limits.DEFAULTS, "127.0.0.2");

        node.manager.closed(provider().connection());

        assertThat(listed()).isEmpty();
    }

    private GrpcFixture.Client provider() {
        GrpcFixture.Client client = node.connect();
        send(client, "registerInstance");
        assertThat(listed()).containsExactly(INSTANCE);
        return client;
    }

    private void send(GrpcFixture.Client client, String type) {
        assertThat(node.request(client.connection(), "InstanceRequest", """
                {"namespace":"public","groupName":"G","serviceName":"stock","type":"%s",
                 "instance":{"ip":"127.0.0.9","port":80}}""".formatted(type)))
                .contains("\"resultCode\":200");
    }

    private List<String> listed() {
        return node.core.shown(new ServiceKey("public", "G", "stock"));
    }
}
