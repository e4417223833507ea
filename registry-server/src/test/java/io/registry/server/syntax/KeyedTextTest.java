package io.registry.server.syntax;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.io.ByteArrayResource;

class KeyedTextTest {

    private static final List<String> SCALARS = List.of(
            ("000415 269 08 1.10 1.1 1.0 1 +1 1e3 1000.0 1_000 1000 0x1F 31 12:30 750 .5 .inf on On yes true TRUE off false"
                            + " null ~ cache 2027-01-05 [] {} 12345678901234567890 -0 0")
                    .split(" "));

    @Test
    void quotesCountExactlyWhereSpringReadsAnotherValue() throws IOException {
        for (String scalar : SCALARS) {
            String plain = "a: " + scalar;
            for (String quoted : List.of("a: '" + scalar + "'", "a: !!str '" + scalar + "'", "a: |-\n  " + scalar)) {
                assertThat(keyed(plain).equals(keyed(quoted)))
                        .as(quoted)
                        .isEqualTo(spring(plain).equals(spring(quoted)));
            }
        }
    }

    @Test
    void whatSpringReadsDifferentlyIsNeverEqual() throws IOException {
        List<String> texts = new ArrayList<>(
                List.of("a:", "a: ''", "a: !!float 1", "a: '!!float 1'", "a: !!int '010'", "on: 1", "'on': 1"));
        for (String scalar : SCALARS) {
            texts.addAll(List.of("a: " + scalar, "a: \"" + scalar + "\"", "a: '\"" + scalar + "\"'"));
        }
        Map<Map<String, String>, Map<String, String>> readings = new HashMap<>();
        for (String text : texts) {
            Map<String, String> reading = spring(text);
            assertThat(readings.computeIfAbsent(keyed(text), any -> reading))
                    .as(text)
                    .isEqualTo(reading);
        }
    }

    @Test
    void aTextThatTakesTooLongHasNoKeys() {
        AtomicLong nanos = new AtomicLong();

        assertThat(KeyedText.of(
                        Syntax.YAML,
                        "a: 1",
                        () -> nanos.addAndGet(Duration.ofSeconds(6).toNanos())))
                .isNull();
    }

    private static Map<String, String> keyed(String yaml) {
        return Objects.requireNonNull(KeyedText.of(Syntax.YAML, yaml, () -> 0), yaml);
    }

    private static Map<String, String> spring(String yaml) throws IOException {
        Map<String, String> values = new HashMap<>();
        for (var source : new YamlPropertySourceLoader().load("a", new ByteArrayResource(yaml.getBytes(UTF_8)))) {
            for (String name : ((EnumerablePropertySource<?>) source).getPropertyNames()) {
                values.put(name, Objects.toString(source.getProperty(name), ""));
            }
        }
        return values;
    }
}
