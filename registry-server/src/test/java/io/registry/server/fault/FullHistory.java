package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.fault.NodeCalls.Answer;
import io.registry.server.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Keeps the history of a cluster full with the large versions of one namespace. That namespace has the largest share, so
 * other writes evict its versions, and keep their own.
 */
final class FullHistory {

    /** The members must be started with this. */
    static final String SETTING = "--registry.config.history.size=16MB";

    private static final int ENTRIES = 20;
    private static final String TEXT = "x".repeat(90_000);
    private static final Duration SETTLED = Duration.ofSeconds(60);

    private final NodeCalls calls = new NodeCalls();
    private final List<String> members;
    private int writes;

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
                () -> members.stream().map(this::versions).distinct().count() == 1);
        assertThat(versions(members.get(0))).isNotEmpty().hasSizeLessThan(10 * ENTRIES);
    }

    private void publish(int count) {
        for (int end = writes + count; writes < end; writes++) {
            String member = members.get(writes % members.size());
            Object[] change = {
                "namespaceId", "full", "groupName", "G", "dataId", "entry-" + writes % ENTRIES, "content", writes + TEXT
            };
            Await.until(
                    "a write through " + member,
                    SETTLED,
                    () -> calls.exchange(member, SETTLED, "POST", "/v3/admin/cs/config", change)
                                    .status()
                            == 200);
        }
    }

    private List<String> versions(String member) {
        return IntStream.range(0, ENTRIES)
                .mapToObj(entry -> versions(member, "entry-" + entry))
                .flatMap(List::stream)
                .toList();
    }

    private List<String> versions(String member, String dataId) {
        Object[] entry = {"namespaceId", "full", "groupName", "G", "dataId", dataId};
        Answer answer = calls.exchange(member, SETTLED, "GET", "/v3/admin/cs/history/list", entry);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer.data()
                .required("pageItems")
                .valueStream()
                .map(version -> dataId + " " + version.required("id").asString())
                .toList();
    }
}
