package io.registry.server.core.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Immutable maps that every member iterates, and so encodes, in the same order. */
public final class OrderedMaps {

    private OrderedMaps() {}

    /** Copies a map in iteration order. The order of Map.copyOf differs between processes. */
    public static Map<String, String> copyOf(Map<String, String> map) {
        return map.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(map));
    }
}
