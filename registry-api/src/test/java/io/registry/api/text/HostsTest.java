package io.registry.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a",
                "a.b.",
                "shop_registry_1",
                "3f2a9c1b7d10",
                "_http._tcp.a",
                "b\u00fccher.test",
                "10.0.0.255",
                "127.1",
                "[::1]"
            })
    void namesAndAddressesAreValid(String host) {
        assertThat(Hosts.isValid(host)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ".",
                "a..b",
                "a b",
                "a:1",
                "a\uff1a1",
                "\uff11.a",
                "\ufeffa",
                "a\u200b",
                "\u00ef\u00bb\u00bfa",
                "\"a\"",
                "${HOST}",
                "<host>",
                "u@a",
                "a;b",
                "10.0.0.256",
                "10.0.0.1.8848",
                "10.0.0.",
                "::1",
                "[a]",
                "[::1",
                "[1:2]"
            })
    void malformedHostsAreInvalid(String host) {
        assertThat(Hosts.isValid(host)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"reg_1, 127.0.0.1", "reg.1a, 127.0.0.1", "reg-1, reg-1"})
    void aNameThatNoUriTakesGivesWayToItsAddress(String name, String host) throws UnknownHostException {
        InetAddress resolved = InetAddress.getByAddress(name, new byte[] {127, 0, 0, 1});

        assertThat(Hosts.forUri(new InetSocketAddress(resolved, 80)).getHostString())
                .isEqualTo(host);
    }

    @ParameterizedTest
    @CsvSource({
        "Reg_1, reg_1",
        "::1, [0:0:0:0:0:0:0:1]",
        "[FD00::0A], [fd00:0:0:0:0:0:0:a]",
        "[::ffff:10.0.0.1], 10.0.0.1",
        "[no:Address, [no:address"
    })
    void allSpellingsHaveOneCanonicalForm(String host, String canonical) {
        assertThat(Hosts.canonical(host)).isEqualTo(canonical);
    }
}
