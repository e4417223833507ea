package io.registry.server.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InstanceInternerTest {

    private final InstanceInterner interner = new InstanceInterner();

    @ParameterizedTest
    @ValueSource(ints = {2, 15, 40})
    void largeMetadataShareTheirStringsAndKeepTheirOrder(int pairs) {
        Instance first = interner.instance(instance(pairs, "1"));

        Instance second = interner.instance(instance(pairs, "2"));

        assertThat(second).isEqualTo(instance(pairs, "2"));
        assertThat(second.metadata())
                .containsExactlyEntriesOf(instance(pairs, "2").metadata());
        assertThat(second.metadata().get("key1")).isSameAs(first.metadata().get("key1"));
    }

    private static Instance instance(int pairs, String timestamp) {
        Map<String, String> metadata = new LinkedHashMap<>();
        for (int i = pairs; i > 0; i--) {
            metadata.put("key" + i, "value" + i);
        }
        metadata.put("methods", "find,".repeat(30));
        metadata.put("timestamp", timestamp);
        return new Instance("", "127.0.0.1", 80, 1, true, true, true, "DEFAULT", metadata);
    }
}
