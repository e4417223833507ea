package io.registry.api.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.1",
                "::1",
                "[::1]",
                "::",
                "2001:db8::8a2e:370:7334",
                "1:2:3:4:5:6:7:8",
                "::ffff:10.0.0.1",
                "fe80::1%eth0",
                "[fe80::1%12]",
                "fe80:0:0:0:0:0:0:1%br-1a2b.100",
                "localhost",
                "orders-1.orders.default.svc.cluster.local",
                "host.example.",
                "my_host",
                "xn--bcher-kva.example"
            })
    void ipAddressesAndHostNamesAreAccepted(String ip) {
        assertThat(Names.formatIp(ip)).isNull();
        assertThatCode(() -> Names.checkAddress(ip)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://127.0.0.1",
                "127.0.0.1:80",
                "localhost:80",
                "[::1]:80",
                "[::1",
                "::1]",
                "[10.0.0.1]",
                "1:2:3",
                "1::2::3",
                "12345::",
                "fe80::1%",
                "fe80::1%a:b",
                "a%b",
                "a,b",
                "a/b",
                "a#b",
                "a|b",
                "a@b",
                "#true|",
                "<b>x</b>",
                "10.0.0.1\u200b",
                "10.0.0.1\u202e",
                "größer",
                "１０.0.0.1",
                "10.0.0.1\ud800"
            })
    void anInvalidAddressIsRejectedWithTheRule(String ip) {
        assertThatThrownBy(() -> Names.checkAddress(ip))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_PARAMETER))
                .hasMessageStartingWith(
                        "Param 'ip' is illegal, it should be an IPv4 address, an IPv6 address or a host name");
    }

    @Test
    void invisibleCharactersAreEscapedInTheError() {
        assertThatThrownBy(() -> Names.checkAddress("10.0.0.1\u200b"))
                .hasMessageEndingWith("(current: 10.0.0.1\\u200b)");
    }

    @Test
    void refusalNamesTheCharacterAndTheRule() {
        assertThat(Names.formatService("a中文"))
                .isEqualTo("Param 'serviceName' is illegal, illegal characters should not appear in the param."
                        + " It has '中' (expected: no white space, control characters or Chinese characters)");
        assertThat(Names.formatService("a@@b")).endsWith("It has '@' (expected: no @ at the start, and no @@)");
        assertThat(Names.formatGroup("a\u200b"))
                .endsWith("It has U+200B (expected: ASCII letters, digits and any of -_:.)");
        assertThat(Names.formatIp("a\ud800")).endsWith("It has U+D800 (expected: no unpaired surrogate)");
    }

    @Test
    void anEmptyAddressIsAMissingParameter() {
        assertThatThrownBy(() -> Names.checkAddress(""))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.MISSING_PARAMETER));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\ud800", "\udc00a", "a\ud800b", "\udc00\ud800", "\ud83d\ud83d\ude00"})
    void halfASurrogatePairIsNoText(String value) {
        String illegal = "illegal characters should not appear in the param.";

        assertThat(Names.isText(value)).isFalse();
        assertThat(Names.formatService(value)).startsWith("Param 'serviceName' is illegal, " + illegal);
        assertThat(Names.formatIp(value)).startsWith("Param 'ip' is illegal, " + illegal);
        assertThat(Names.formatMetadata(Map.of(value, "v"))).startsWith("Param 'Metadata' is illegal, " + illegal);
        assertThat(Names.formatMetadata(Map.of("k", value))).startsWith("Param 'Metadata' is illegal, " + illegal);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "a", "größer", "\ud83d\ude00", "a\ud83d\ude00b\ud83d\ude00", "e\u0301", "\u202eabc", "\ufffd"
            })
    void wellFormedUnicodeIsAccepted(String value) {
        assertThat(Names.isText(value)).isTrue();
        assertThat(Names.formatService(value)).isNull();
        assertThat(Names.formatMetadata(Map.of(value, value))).isNull();
    }
}
