package io.registry.server.http;

import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.model.config.ConfigKey;
import java.util.Arrays;
import java.util.List;

/** An entry in the body of a call that asks about many. */
public record EntryName(String groupName, String dataId) {

    public static final int COUNT_MAX = 2_500;

    /** Reads a body that lists such names. */
    public static List<ConfigKey> keys(HttpCall call, String namespace) {
        List<EntryName> names = Arrays.asList(call.json(EntryName[].class));
        if (names.size() > COUNT_MAX || names.contains(null)) {
            throw Params.refusal("body", names.size() + " items", "at most " + COUNT_MAX + " entries, and no null");
        }
        return names.stream().map(name -> name.key(namespace)).toList();
    }

    public static EntryName of(ConfigKey key) {
        return new EntryName(key.group(), key.dataId());
    }

    public ConfigKey key(String namespace) {
        return ConfigNames.key(namespace, groupName, dataId);
    }
}
