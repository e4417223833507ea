package io.registry.server.cli.transfer;

import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.http.EntryName;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.Entry;
import io.registry.server.remote.RemoteException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Entries as a server of this project had them at one moment.
 *
 * @param count how many of the wanted entries it covers, from the first on; one call reads 2,500 or 4 MB
 * @param present lacks those that were absent
 */
record Snapshot(int count, Map<ConfigKey, EntryCopy> present) {

    /**
     * Reads entries that a list has shown to differ. If one has changed again, its change set may also have touched
     * entries that are not wanted. So a second list must then show that no other entry has changed.
     */
    static Snapshot read(Entries entries, List<Listed> wanted, Map<ConfigKey, Listed> listed)
            throws RemoteException, InterruptedException {
        ConfigClient source = entries.source();
        String namespace = wanted.get(0).key().namespace();
        JsonNode answer = source.server()
                .call(ConfigClient.naming(
                        "/read",
                        namespace,
                        wanted.stream()
                                .limit(EntryName.COUNT_MAX)
                                .map(Listed::key)
                                .toList()));
        if (answer.path("count").asInt(0) < 1 || !answer.path("denied").isEmpty()) {
            throw RemoteException.unusable(Entries.NOT_RETURNED);
        }
        Map<ConfigKey, EntryCopy> present = new HashMap<>();
        for (JsonNode row : answer.path("entries")) {
            present.put(new Entry(row).key(namespace), EntryCopy.of(row));
        }
        List<Listed> read =
                wanted.subList(0, Math.min(wanted.size(), answer.path("count").asInt(0)));
        if (read.stream()
                        .anyMatch(row -> !EntryCopy.values(present.get(row.key()))
                                        .fingerprint()
                                        .startsWith(EntryCopy.outline(row))
                                || row.present() != present.containsKey(row.key()))
                && !others(listed, read).equals(others(entries.index(source, namespace), read))) {
            throw RemoteException.unusable("the source has changed while it was read");
        }
        return new Snapshot(read.size(), present);
    }

    private static Map<ConfigKey, Listed> others(Map<ConfigKey, Listed> all, List<Listed> read) {
        Map<ConfigKey, Listed> others = new HashMap<>(all);
        read.forEach(row -> others.remove(row.key()));
        return others;
    }
}
