package io.registry.server.cli.dump;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a dump has put into a table so far. The rows of a table that is not Nacos's are only counted. */
final class Table {

    final @Nullable NacosTable kind;

    /** With their defaults, in the order of {@code CREATE TABLE}; empty if the dump has none. */
    final Map<String, String> columns;

    final Map<List<String>, Map<String, String>> rows = new LinkedHashMap<>();
    final Map<String, Map<String, String>> byId = new HashMap<>();
    long counted;

    Table(@Nullable NacosTable kind, Map<String, String> columns) {
        this.kind = kind;
        this.columns = columns;
    }

    long size() {
        return counted + rows.size();
    }

    /** Returns the rows that have the key or the id of this one. */
    List<Map<String, String>> conflicts(Map<String, String> row) {
        return Stream.of(rows.get(key(row)), byId.get(row.getOrDefault("id", "")))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Adds a row in place of its {@link #conflicts}. */
    void put(Map<String, String> row) {
        for (Map<String, String> other : conflicts(row)) {
            rows.remove(key(other));
            byId.remove(other.getOrDefault("id", ""));
        }
        rows.put(key(row), row);
        // For these, MySQL chooses an unused id.
        if (!row.getOrDefault("id", "").matches("0?")) {
            byId.put(row.getOrDefault("id", ""), row);
        }
    }

    private List<String> key(Map<String, String> row) {
        return Objects.requireNonNull(kind).key().stream()
                .map(column -> row.getOrDefault(column, ""))
                .toList();
    }

    void clear() {
        rows.clear();
        byId.clear();
        counted = 0;
    }
}
