package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.fault.HistoryWriter.Entry;
import io.registry.server.testkit.Await;
import java.time.Duration;
import java.util.List;

/**
 * Keeps the history of a cluster full with the large versions of one namespace. That namespace has the largest share, so
 * other writes evict its versions, and keep their own.
 */
final class FullHistory {

    /** The members must be started with this. */
    static final String SETTING = "--registry.config.history.size=16MB";

    private static final int ENTRIES = 20;
    private static final Duration SETTLED = Duration.ofSeconds(60);

    private final HistoryWriter writer = new HistoryWriter();
    private final List<String> members;

    FullHistory(List<String> members) {
        this.members = members;
    }

    /** Writes more than the history holds. */
    void fill() {
        publish(10 * ENTRIES);
    }

    /** Lets each member take writes that evict, and waits until all keep the same versions. */
    void evictAndCompare() {
        publish(2 * members.size());
        Await.until(
                "the same versions on all members",
                SETTLED,
                () -> members.stream().map(writer::versions).distinct().count() == 1);
        assertThat(writer.versions(members.get(0)).values().stream().flatMap(List::stream))
                .isNotEmpty()
                .hasSizeLessThan(10 * ENTRIES);
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            writer.publish(members, new Entry("full", "G", "entry-" + writer.writes() % ENTRIES, 90_000));
        }
    }
}
