package io.registry.server.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClockProblemsTest {

    private CompletableFuture<Map<String, Long>> round = new CompletableFuture<>();
    private long monotonicMillis;
    private final ClockProblems problems = new ClockProblems(() -> round, () -> monotonicMillis);

    @Test
    void theWrongClockIsNamedUntilItIsCorrected() {
        assertThat(afterRound(0, 100, 28_900, 100))
                .containsExactly("The clock of n1 is 28800 s ahead of that of another member.");
        assertThat(afterRound(0, 105, 105, 45))
                .containsExactly("The clock of n2 is 60 s behind that of another member.");
        assertThat(afterRound(0, 110, 115, 110)).isEmpty();
    }

    @Test
    void ofTwoClocksEitherMayBeWrong() {
        assertThat(afterRound(2_000, 100, 160)).hasSize(2);
        assertThat(afterRound(2_000, 100)).isEmpty();
    }

    @Test
    void aPauseBetweenTheReadingsIsNoDifference() {
        assertThat(afterRound(60_000, 100, 160, 160)).isEmpty();
    }

    private List<String> afterRound(long lastsMillis, long... seconds) {
        Map<String, Long> times = new HashMap<>();
        for (int i = 0; i < seconds.length; i++) {
            times.put("n" + i, seconds[i] * 1000);
        }
        problems.collect(earlier -> {});
        monotonicMillis += lastsMillis;
        round.complete(times);
        round = new CompletableFuture<>();
        List<String> texts = new ArrayList<>();
        problems.collect(problem -> texts.add(problem.text()));
        return texts;
    }
}
