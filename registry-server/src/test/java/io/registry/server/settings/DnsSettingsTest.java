package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.dns.DnsConfig;
import io.registry.server.net.ip.IpAddresses;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DnsSettingsTest {

    @Test
    void withoutAPortDnsIsOffInEveryMode() {
        assertThat(RegistryProperties.read(Settings.of(Map.of("registry.access.mode", "required")))
                        .dns())
                .isNull();
    }

    /** DNS has no login, so this is its part of the access matrix. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            registry.access.mode    | open     |            | all
            registry.access.mode    | report   |            | all
            registry.access.mode    | required |            | fails
            registry.access.clients | open     |            | all
            registry.access.clients | required |            | fails
            registry.access.mode    | required | *          | all
            registry.access.mode    | required | public,dev | [dev, public]
            registry.access.mode    | open     | dev        | [dev]
            """)
    void aRequiredLoginNeedsTheNamespacesNamed(String setting, String mode, @Nullable String named, String published) {
        Map<String, String> given = new HashMap<>(Map.of(setting, mode));
        if (named != null) {
            given.put("registry.dns.namespaces", named);
        }

        if (published.equals("fails")) {
            assertThatThrownBy(() -> read(given))
                    .hasMessageStartingWith("registry.dns.namespaces: not set, and clients must log in");
        } else {
            assertThat(Objects.toString(read(given).namespaces(), "all")).isEqualTo(published);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.9, true",
        "10.1.2.3, true",
        "172.31.0.1, true",
        "192.168.0.1, true",
        "::1, true",
        "fd00::1, true",
        "172.32.0.1, false",
        "203.0.113.1, false",
        "2001:db8::1, false"
    })
    void byDefaultOnlyLoopbackAndPrivateNetworksMayAsk(String address, boolean allowed) {
        assertThat(read(Map.of()).networks().contains(Objects.requireNonNull(IpAddresses.literal(address))))
                .isEqualTo(allowed);
    }

    @Test
    void theDomainMayHaveCapitalsAndAFinalDot() {
        assertThat(read(Map.of("registry.dns.domain", "Nacos.")).domain()).isEqualTo("nacos");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            port       | 0           | from 1 to 65535
            port       | 8848        | another port than server.port
            domain     | a..b        | a name such as registry.internal
            domain     | .           | a name such as registry.internal
            domain     | a23456789.123456789.123456789.123456789.123456789.123456789.12 | at most 61
            ttl        | 5           | whole seconds with their unit
            ttl        | 2h          | to 1h
            namespaces | dev,*       | or only *
            namespaces | ,           | ids of namespaces
            networks   | 10.0.0.0/33 | networks such as
            networks   | ,           | networks such as
            """)
    void aBadValueNamesTheSettingAndTheRule(String name, String value, String rule) {
        assertThatThrownBy(() -> read(Map.of("registry.dns." + name, value)))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith("registry.dns." + name + ": " + value + " (expected: ")
                .hasMessageContaining(rule);
    }

    private static DnsConfig read(Map<String, String> given) {
        Map<String, String> all = new HashMap<>(given);
        all.putIfAbsent("registry.dns.port", "8600");
        return Objects.requireNonNull(RegistryProperties.read(Settings.of(all)).dns());
    }
}
