package io.registry.server.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.member.Problem;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrayProblemsTest {

    private static final ConfigKey KEY = new ConfigKey("dev", "G", "a");
    private static final long WEEK = Duration.ofDays(7).toMillis();

    private final PersistentStore store = new PersistentStore();

    @Test
    void aReleaseIsAProblemFromAWeekAfterItsBeginningUntilItEnds() {
        release("5", 1);
        release("50", WEEK);

        assertThat(problems(WEEK)).isEmpty();
        assertThat(problems(WEEK + 2))
                .extracting(Problem::text)
                .containsExactly(
                        "The gray release x of a in G began 7 days ago. Its clients do not get edits of the entry.");
        store.apply(new ConfigCommand.StopGray(KEY, "x", Precondition.ANY, context(WEEK + 3)));
        assertThat(problems(3 * WEEK)).isEmpty();
    }

    private void release(String percent, long atMillis) {
        var edit = new ConfigEdit("text", "md5", null, "", null, "", null, null);
        var rule = new GrayRule("x", GrayRule.Kind.PERCENT, percent);
        store.apply(new ConfigCommand.PublishGray(KEY, "x", rule, edit, Precondition.ANY, context(atMillis)));
    }

    private static WriteContext context(long atMillis) {
        return new WriteContext("", "", atMillis, atMillis, 10, 100_000);
    }

    private List<Problem> problems(long nowMillis) {
        List<Problem> found = new ArrayList<>();
        new GrayProblems(store, () -> nowMillis).collect(found::add);
        return found;
    }
}
