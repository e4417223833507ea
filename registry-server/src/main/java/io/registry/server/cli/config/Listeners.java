package io.registry.server.cli.config;

import com.google.common.collect.Lists;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.push.ListenerState;
import io.registry.server.core.query.Paging;
import io.registry.server.diagnostics.ApplicationNames;
import io.registry.server.http.EntryName;
import io.registry.server.remote.Call;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.syntax.Masks;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The listeners to which one text of an entry is due, at one moment.
 *
 * @param release empty for the base text
 * @param baseMd5 empty if the entry is absent
 * @param rows the worst first; not all if there are more than a page
 * @param counts of all listeners. Those of a planned release are behind or have received the text
 * @param diverted the listeners that get a gray release instead of the base text
 * @param unreached those of them whose release is older than the base text
 * @param unreachable the members that did not answer
 */
record Listeners(
        String release,
        String baseMd5,
        List<Row> rows,
        Map<ListenerState, Integer> counts,
        int diverted,
        int unreached,
        List<String> unreachable) {

    static final String ONLY_RECEIVED =
            "a listener has only received the text: its client does not report whether it worked, so check the application";

    /** {@code application} may be inferred, unlike {@code declared}. */
    record Row(
            String address,
            String declared,
            String application,
            boolean polls,
            String md5,
            ListenerState state,
            String reason) {

        static Row of(JsonNode row) {
            String declared = ApplicationNames.declared(Json.text(row, "application"));
            ListenerState state = row.path("current").asBoolean(false)
                    ? ListenerState.of(Json.text(row, "state"))
                    : ListenerState.BEHIND;
            return new Row(
                    Json.text(row, row.has("clientIp") ? "clientIp" : "ip"),
                    Objects.requireNonNullElse(declared, ""),
                    Objects.requireNonNullElse(declared, Json.text(row, "inferredApplication")),
                    Json.text(row, "protocol").equals("http"),
                    Json.text(row, "md5"),
                    state,
                    state == ListenerState.RETRYING
                            ? "its refresh probably fails"
                            : Masks.SCREEN.content("", Json.text(row, "reason")));
        }
    }

    static Listeners of(EntryStore store, ConfigKey key, String release) throws RemoteException, InterruptedException {
        Call call = call(store, key, null, Paging.SIZE_MAX);
        return parse(store.server().envelope(release.isEmpty() ? call : call.with("grayName", release)), release);
    }

    /** Asks about many base texts in few calls. {@code failing} adds the other entries that a listener rejects or retries. */
    static Map<ConfigKey, Listeners> of(EntryStore store, String namespace, List<ConfigKey> keys, boolean failing)
            throws RemoteException, InterruptedException {
        Map<ConfigKey, Listeners> found = new LinkedHashMap<>();
        boolean others = failing;
        for (List<ConfigKey> some :
                keys.isEmpty() && failing ? List.of(keys) : Lists.partition(keys, EntryName.COUNT_MAX)) {
            Call call = ConfigClient.naming("/listeners/batch", namespace, some).with("failing", others);
            others = false;
            JsonNode answer = EntryStore.retrying(() -> store.server().envelope(call));
            answer.path("data").forEach(data -> found.put(new Entry(data).key(namespace), parse(answer, data, "")));
        }
        return found;
    }

    /** Returns those that a rule would choose. */
    static Listeners planned(EntryStore store, ConfigKey key, GrayRule rule)
            throws RemoteException, InterruptedException {
        return parse(store.server().envelope(call(store, key, rule, Paging.SIZE_MAX)), rule.name());
    }

    /** Asks for all listeners, or for those that a rule would choose. */
    static Call call(EntryStore store, ConfigKey key, @Nullable GrayRule planned, int rows) {
        return store.client()
                .about("GET", ConfigClient.V3 + "/listeners", key)
                .with(planned == null ? Map.of() : ConfigClient.params(planned))
                .with("claims", true)
                .with("states", planned == null)
                .with("pageSize", rows);
    }

    private static Listeners parse(JsonNode answer, String release) {
        return parse(answer, answer.path("data"), release);
    }

    private static Listeners parse(JsonNode answer, JsonNode data, String release) {
        JsonNode outcomes = ofRelease(data.path("outcomes"), release);
        Map<ListenerState, Integer> counts = new EnumMap<>(ListenerState.class);
        outcomes.path("states")
                .forEachEntry((name, count) -> counts.merge(ListenerState.of(name), count.asInt(0), Integer::sum));
        if (!data.has("outcomes")) {
            JsonNode share = data.has("shares") ? ofRelease(data.path("shares"), release) : data;
            int total = (data.has("shares") ? share.path("total") : data.at("/listeners/totalCount")).asInt(0);
            counts.put(ListenerState.BEHIND, share.path("behind").asInt(0));
            counts.put(ListenerState.RECEIVED, total - share.path("behind").asInt(0));
            counts.values().removeIf(count -> count == 0);
        }
        return new Listeners(
                release,
                Json.text(data, "md5"),
                data.at("/listeners/pageItems")
                        .valueStream()
                        .filter(row -> Json.text(row, "grayName").equals(release))
                        .map(Row::of)
                        .toList(),
                counts,
                data.path("outcomes")
                        .valueStream()
                        .filter(each -> release.isEmpty()
                                && !Json.text(each, "grayName").isEmpty())
                        .flatMap(each -> each.path("states").valueStream())
                        .mapToInt(count -> count.asInt(0))
                        .sum(),
                data.path("unreached").asInt(0),
                answer.path("unreachable").valueStream().map(JsonNode::asString).toList());
    }

    private static JsonNode ofRelease(JsonNode list, String release) {
        return list.valueStream()
                .filter(each -> Json.text(each, "grayName").equals(release))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    int total() {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    boolean has(ListenerState state) {
        return counts.containsKey(state);
    }

    boolean hasFailure() {
        return counts.keySet().stream().anyMatch(ListenerState::isFailure);
    }

    /** Returns whether the members judge by the text with this MD5. One that lags calls the holders of the old one current. */
    boolean isAbout(String md5) {
        return release.isEmpty()
                ? baseMd5.equals(md5)
                : rows.stream()
                        .allMatch(row ->
                                row.state() == ListenerState.BEHIND || row.md5().equals(md5));
    }
}
