package io.registry.server.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.core.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class TextLanesTest {

    private final List<ManualTime> threads = new ArrayList<>();
    private final WellFormedTexts texts = new WellFormedTexts(() -> 0, () -> {
        threads.add(new ManualTime());
        return threads.get(threads.size() - 1);
    });

    @Test
    void aShortTextPassesAFullQueueOfLongOnes() {
        CompletionStage<String> longText = publish(16 << 20);
        assertThatThrownBy(() -> publish(100_000)).hasMessageContaining("texts waiting for a syntax check");

        CompletionStage<String> shortText = publish(100);
        threads.get(0).advance(Duration.ZERO);

        assertThat(shortText).isCompletedWithValue("done");
        assertThat(longText).isNotDone();
    }

    private CompletionStage<String> publish(int chars) {
        return texts.offload(chars, () -> CompletableFuture.completedFuture("done"));
    }
}
