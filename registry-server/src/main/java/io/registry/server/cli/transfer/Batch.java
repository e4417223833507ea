package io.registry.server.cli.transfer;

import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.Heal;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.remote.Call;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The writes of one round in one namespace. A server of this project gets them as one change set, and Nacos one at a time.
 *
 * <p><b>Threading</b>: one thread.
 */
final class Batch {

    private static final String PATH = ConfigClient.V3 + "/changes";

    /**
     * Replaces an entry at the target, unless its content has changed since it was read.
     *
     * @param wanted null for a deletion
     * @param said for the log, once it is written
     */
    record Write(
            Listed place,
            @Nullable EntryCopy present,
            @Nullable EntryCopy wanted,
            String said) {

        private Map<String, Object> json() {
            Map<String, Object> json = new HashMap<>(wanted == null ? Map.of("delete", true) : wanted.fields());
            json.put("groupName", place.key().group());
            json.put("dataId", place.key().dataId());
            json.put("expectedMd5", present == null ? "" : present.md5());
            return json;
        }
    }

    /** Learns the outcome of each write. */
    interface Outcomes {
        /** {@code refusal} is null if it is written. */
        void accept(Write write, @Nullable String refusal);
    }

    private final ConfigClient source;
    private final ConfigClient target;
    private final Outcomes outcomes;
    private final Map<ConfigKey, Write> writes = new LinkedHashMap<>();
    private long bytes;

    Batch(ConfigClient source, ConfigClient target, Outcomes outcomes) {
        this.source = source;
        this.target = target;
        this.outcomes = outcomes;
    }

    /** Sends the earlier writes first if this one does not fit beside them. */
    void add(Write write) throws RemoteException, InterruptedException {
        // A content that the target encrypts doubles.
        long more = JsonMapper.shared().writeValueAsBytes(write.json()).length
                * (write.place().key().dataId().startsWith("cipher-") ? 2L : 1L);
        if (target.isNacos() || writes.size() == ChangeSet.ENTRIES_MAX || bytes + more > ChangeSet.BYTES_MAX) {
            send();
        }
        writes.put(write.place().key(), write);
        bytes += more;
    }

    /** Leaves out the writes that the target refuses, and sends the others again. */
    void send() throws RemoteException, InterruptedException {
        while (!writes.isEmpty()) {
            try {
                write();
                List.copyOf(writes.keySet()).forEach(key -> end(key, null));
            } catch (RemoteException e) {
                if (e.isOutage()) {
                    throw e;
                }
                leaveOutRefused(e);
            }
        }
        bytes = 0;
    }

    private void write() throws RemoteException, InterruptedException {
        Write first = writes.values().iterator().next();
        if (!target.isNacos()) {
            // It may be a rollback, which must reach the applications of this site too.
            target.server()
                    .call(call(PATH)
                            .with("heal", Heal.RETRYING.externalName())
                            .with("action", WriteAction.IMPORT.externalName()));
        } else if (first.wanted() != null) {
            first.wanted().write(target, first.place(), first.present());
        } else {
            target.server()
                    .call(target.removal(
                            first.place(),
                            Objects.requireNonNull(first.present()).md5()));
        }
    }

    private void leaveOutRefused(RemoteException failure) throws RemoteException, InterruptedException {
        ConfigKey first = writes.keySet().iterator().next();
        int before = writes.size();
        if (before == 1) {
            end(first, failure.getMessage());
            return;
        }
        for (JsonNode row : target.server().call(call(PATH + "/check").asRead()).path("entries")) {
            if (row.has("error")) {
                ConfigKey key = new Entry(row).key(first.namespace());
                end(key, Json.text(row, "error"));
                for (ConfigKey other : changedWith(key)) {
                    end(other, "it has changed together with " + Entry.name(key) + ", which the target refuses");
                }
            }
        }
        if (writes.size() == before) {
            throw failure;
        }
    }

    /** Returns the entries that still have the change which the last change set of an entry has made at the source. */
    private List<ConfigKey> changedWith(ConfigKey key) throws RemoteException, InterruptedException {
        List<Entry> versions = source.isNacos() ? List.of() : source.versions(source.place(key));
        String id = versions.isEmpty() ? "" : versions.get(0).field("changeSetId");
        if (id.isEmpty()) {
            return List.of();
        }
        Call call = Call.get("v3/admin/cs/history/changeSet")
                .with("namespaceId", key.namespace())
                .with("id", id);
        return source.server().list(call, Entry::new, Entry::name).stream()
                .filter(version -> !hasChangedSince(version.key(key.namespace()), version.millis("modifyTime")))
                .map(version -> version.key(key.namespace()))
                .toList();
    }

    private boolean hasChangedSince(ConfigKey key, long millis) {
        Write write = writes.get(key);
        return write != null && write.wanted() != null && write.wanted().modifiedMillis() > millis;
    }

    private void end(ConfigKey key, @Nullable String refusal) {
        Write write = writes.remove(key);
        if (write != null) {
            outcomes.accept(write, refusal);
        }
    }

    private Call call(String path) {
        return Call.of("POST", path)
                .with("namespaceId", writes.keySet().iterator().next().namespace())
                .withJson(Map.of(
                        "entries", writes.values().stream().map(Write::json).toList()));
    }
}
