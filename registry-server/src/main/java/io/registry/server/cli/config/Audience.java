package io.registry.server.cli.config;

import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.push.ListenerState;
import io.registry.server.core.query.Paging;
import io.registry.server.diagnostics.ApplicationNames;
import io.registry.server.remote.Call;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import java.util.EnumMap;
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
 */
record Audience(JsonNode answer, String release) {

    static Audience of(EntryStore store, ConfigKey key, String release) throws RemoteException, InterruptedException {
        Call call = call(store, key, null, Paging.SIZE_MAX);
        return new Audience(
                store.server().envelope(release.isEmpty() ? call : call.with("grayName", release)), release);
    }

    /** Returns those that a rule would choose. */
    static Audience planned(EntryStore store, ConfigKey key, GrayRule rule)
            throws RemoteException, InterruptedException {
        return new Audience(store.server().envelope(call(store, key, rule, Paging.SIZE_MAX)), rule.name());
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

    static String application(JsonNode row) {
        return Objects.requireNonNullElse(
                ApplicationNames.declared(Json.text(row, "application")), Json.text(row, "inferredApplication"));
    }

    static ListenerState state(JsonNode row) {
        return row.path("current").asBoolean(false) ? ListenerState.of(Json.text(row, "state")) : ListenerState.BEHIND;
    }

    static String reason(JsonNode row) {
        return state(row) == ListenerState.RETRYING ? "its refresh probably fails" : Json.text(row, "reason");
    }

    /** Returns the worst first; not all if there are more than a page. */
    List<JsonNode> rows() {
        return answer.at("/data/listeners/pageItems")
                .valueStream()
                .filter(row -> Json.text(row, "grayName").equals(release))
                .toList();
    }

    /** Counts all listeners. Those of a server that knows no states are behind or have received the text. */
    Map<ListenerState, Integer> counts() {
        Map<ListenerState, Integer> counts = new EnumMap<>(ListenerState.class);
        if (answer.at("/data/outcomes").isArray()) {
            ours("outcomes")
                    .path("states")
                    .forEachEntry((name, count) -> counts.merge(ListenerState.of(name), count.asInt(0), Integer::sum));
        } else {
            boolean shared = answer.at("/data/shares").isArray();
            int total = (shared ? ours("shares").path("total") : answer.at("/data/listeners/totalCount")).asInt(0);
            int behind = (shared ? ours("shares").path("behind") : answer.at("/data/behind")).asInt(0);
            counts.put(ListenerState.BEHIND, behind);
            counts.put(ListenerState.RECEIVED, total - behind);
            counts.values().removeIf(count -> count == 0);
        }
        return counts;
    }

    private JsonNode ours(String list) {
        return answer.path("data")
                .path(list)
                .valueStream()
                .filter(each -> Json.text(each, "grayName").equals(release))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    int total() {
        return counts().values().stream().mapToInt(Integer::intValue).sum();
    }

    boolean has(ListenerState state) {
        return counts().containsKey(state);
    }

    boolean hasFailure() {
        return counts().keySet().stream().anyMatch(ListenerState::isFailure);
    }

    /** Returns whether the members judge by the text with this MD5. One that lags calls the holders of the old one current. */
    boolean isAbout(String md5) {
        return release.isEmpty()
                ? Json.text(answer.path("data"), "md5").equals(md5)
                : rows().stream()
                        .allMatch(row -> state(row) == ListenerState.BEHIND
                                || Json.text(row, "md5").equals(md5));
    }

    /** Returns whether a Nacos client probably retries this entry or another one. */
    boolean retries() {
        return ours("outcomes").path("retryingClients").asInt(0) > 0;
    }

    boolean mayRetry() {
        return retries() || ours("outcomes").path("undecidedClients").asInt(0) > 0;
    }

    List<String> unreachable() {
        return answer.path("unreachable").valueStream().map(JsonNode::asString).toList();
    }

    /** Returns whether all members know the states of listeners. */
    boolean knowsStates() {
        return answer.at("/data/olderMembers").isArray()
                && answer.at("/data/olderMembers").isEmpty();
    }
}
