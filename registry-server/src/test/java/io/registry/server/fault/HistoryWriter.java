package io.registry.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.fault.NodeCalls.Answer;
import io.registry.server.testkit.Await;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Changes configuration through members that take turns, so that the commands of each evict, and lists what they keep. */
final class HistoryWriter {

    private static final String ENTRY = "/v3/admin/cs/config";
    private static final Duration SETTLED = Duration.ofSeconds(60);

    /** An entry whose texts have this length. */
    record Entry(String namespace, String group, String dataId, int length) {

        private Object[] with(Object... more) {
            return Stream.concat(
                            Stream.of("namespaceId", namespace, "groupName", group, "dataId", dataId), Stream.of(more))
                    .toArray();
        }
    }

    private final NodeCalls calls = new NodeCalls();
    private final Set<Entry> written = new LinkedHashSet<>();
    private int writes;

    int writes() {
        return writes;
    }

    void publish(List<String> members, Entry entry) {
        written.add(entry);
        String text = (writes + "x".repeat(entry.length())).substring(0, entry.length());
        write(members, "POST", entry.with("content", text));
    }

    /** Returns the ids of the versions that a member has of each entry written so far. */
    Map<Entry, List<String>> versions(String member) {
        Map<Entry, List<String>> ids = new LinkedHashMap<>();
        for (Entry entry : written) {
            Answer answer = calls.exchange(member, SETTLED, "GET", "/v3/admin/cs/history/list", entry.with());
            assertThat(answer.status()).as(answer.body()).isEqualTo(200);
            ids.put(
                    entry,
                    answer.data()
                            .required("pageItems")
                            .valueStream()
                            .map(version -> version.required("id").asString())
                            .toList());
        }
        return ids;
    }

    private void write(List<String> members, String method, Object[] parameters) {
        String member = members.get(writes++ % members.size());
        Await.until(
                "a write through " + member,
                SETTLED,
                () -> calls.exchange(member, SETTLED, method, ENTRY, parameters).status() == 200);
    }
}
