package io.registry.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SelectedTest {

    @Test
    void eachFilterGetsItsOwnInstancesHoweverManyThereAreAndWhoeverChangesItsList() {
        List<Instance> all = IntStream.range(0, 80)
                .mapToObj(i -> Instance.builder("127.0.0.1", 1 + i)
                        .build()
                        .withCluster("c" + i / 2)
                        .withHealthy(i % 2 == 0))
                .toList();
        Selected selected = new Selected(all);
        List<String> reused = new ArrayList<>(List.of(""));

        for (int i = 0; i < 160; i += 2) {
            int first = i % 80;
            reused.set(0, "c" + first / 2);

            Selected part = selected.inClusters(reused);

            assertThat(part.instances()).isEqualTo(all.subList(first, first + 2));
            assertThat(part.healthy()).containsExactly(all.get(first));
            assertThat(part.choice().choose(0.9)).isEqualTo(all.get(first));
        }
    }
}
