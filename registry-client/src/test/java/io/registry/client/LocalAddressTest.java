package io.registry.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LocalAddressTest {

    private static final String SERVERS = "one:8848, two:8848";

    private static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static List<InetAddress> addresses(String... texts) {
        return Stream.of(texts).map(LocalAddressTest::address).toList();
    }

    /** Returns the address by which others call, where servers are reached from these. */
    private static @Nullable String towards(Map<String, String> from, String... own) {
        return LocalAddress.towards(
                SERVERS,
                server -> from.containsKey(server.host()) ? address(from.get(server.host())) : null,
                addresses(own));
    }

    @Test
    void theOldestInterfaceThatIsNoContainerBridgeComesFirst() {
        var docker = new LocalAddress.Candidate("docker0", 3, address("172.17.0.1"));
        var compose = new LocalAddress.Candidate("br-0123456789ab", 4, address("172.18.0.1"));
        var bond = new LocalAddress.Candidate("bond0", 5, address("10.0.0.7"));
        var tunnel = new LocalAddress.Candidate("tun0", 6, address("10.8.0.2"));

        assertThat(LocalAddress.inOrder(List.of(tunnel, bond, compose, docker)))
                .isEqualTo(addresses("10.0.0.7", "10.8.0.2"));
        assertThat(LocalAddress.inOrder(List.of(compose, docker))).isEqualTo(addresses("172.17.0.1", "172.18.0.1"));
    }

    @Test
    void ipv6CountsWhereThereIsNoIpv4() {
        assertThat(LocalAddress.first(addresses("2001:db8::7", "10.0.0.7", "10.0.0.8")))
                .isEqualTo("10.0.0.7");
        assertThat(LocalAddress.first(addresses("2001:db8::7"))).isEqualTo("2001:db8:0:0:0:0:0:7");
        assertThat(LocalAddress.first(List.of())).isEqualTo("127.0.0.1");
    }

    @Test
    void theNetworkOfAnIpv6AddressIsLeftOut() throws UnknownHostException {
        InetAddress scoped =
                Inet6Address.getByAddress(null, address("2001:db8::7").getAddress(), 2);

        assertThat(scoped.getHostAddress()).endsWith("%2");
        assertThat(LocalAddress.first(List.of(scoped))).isEqualTo("2001:db8:0:0:0:0:0:7");
    }

    @Test
    void theAddressThatRoutesToTheRegistryIsPreferred() {
        assertThat(towards(Map.of("two", "10.2.0.7"), "172.17.0.1", "10.2.0.7")).isEqualTo("10.2.0.7");
    }

    @Test
    void aLoopbackRouteDoesNotOverrideANetworkAddress() {
        assertThat(towards(Map.of("one", "127.0.0.1"), "10.2.0.7")).isEqualTo("10.2.0.7");
        assertThat(towards(Map.of("one", "127.0.0.1"))).isEqualTo("127.0.0.1");
        assertThat(LocalAddress.towards("127.0.0.1:8848")).isEqualTo(LocalAddress.find());
        assertThat(LocalAddress.towards("")).isEqualTo(LocalAddress.find());
    }

    @Test
    void loopbackIsNotChosenForARemoteRegistry() {
        assertThat(towards(Map.of())).isNull();
        assertThat(towards(Map.of(), "10.2.0.7")).isEqualTo("10.2.0.7");
    }
}
