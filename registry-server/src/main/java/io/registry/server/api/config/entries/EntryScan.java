package io.registry.server.api.config.entries;

import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Param;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * One part of a walk over entries, so that no call takes long or has a long response.
 *
 * @param entries how many it has looked at
 * @param cursor asks for the next part; left out after the last
 */
public record EntryScan<R>(
        List<R> rows, int entries, @Nullable String cursor) {

    /** Comes before all entries. */
    public static final ConfigKey START = new ConfigKey("\0", "", "");

    private static final int CURSOR_MAX = 1_024;

    public static final Param<String> CURSOR = Param.text(
                    "cursor", "That of the previous response, to get the next part.")
            .where(text -> text.length() <= CURSOR_MAX && text.split("/", -1).length == 3, "that of a response");

    public static final Param.Given<Boolean> SHOW_SECRETS = Param.bool(
                    "showSecrets", "If true, passwords and the like are not masked.")
            .orElse(false);

    /** The most that the rows of one text show. */
    public static final int ROWS_PER_TEXT_MAX = 1_000;

    @FunctionalInterface
    public interface Step<R> {
        /** Adds the rows of an entry, and returns the share of one call's work that this took. */
        double look(ConfigKey key, List<R> rows);
    }

    /** Returns the entries that earlier parts have left. */
    public static <V> SortedMap<ConfigKey, V> rest(HttpCall call, SortedMap<ConfigKey, V> all) {
        return all.tailMap(first(call));
    }

    public static ConfigKey first(HttpCall call) {
        String cursor = call.params().get(CURSOR);
        if (cursor == null) {
            return START;
        }
        String[] names = cursor.split("/", -1);
        return new ConfigKey(names[0], names[1], names[2]);
    }

    public static <R> EntryScan<R> of(Iterator<ConfigKey> keys, Step<R> step) {
        List<R> rows = new ArrayList<>();
        int entries = 0;
        for (double work = 0; work < 1 && keys.hasNext(); entries++) {
            work += step.look(keys.next(), rows);
        }
        ConfigKey next = keys.hasNext() ? keys.next() : null;
        return new EntryScan<>(
                rows, entries, next == null ? null : String.join("/", next.namespace(), next.group(), next.dataId()));
    }
}
