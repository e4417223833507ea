package io.registry.server.http;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The {@code sort} parameter: the name of a column, after a minus for descending order. */
public final class SortOrder {
    private SortOrder() {}

    /** Rejects an unknown column. */
    public static <T> Comparator<T> of(String sort, Map<String, Comparator<T>> columns) {
        Comparator<T> order = find(sort, columns);
        if (order == null) {
            throw Values.refusal(
                    "sort",
                    sort,
                    "one of " + String.join(", ", new TreeSet<>(columns.keySet())) + ", optionally after a minus");
        }
        return order;
    }

    /**
     * Sorts the rows if the call names a known column. Equal rows keep their order. For lists that are older than the
     * parameter: their callers may send any value, and must still get the list.
     */
    public static <T> List<T> apply(HttpCall call, List<T> rows, Map<String, Comparator<T>> columns) {
        Comparator<T> order = find(call.params().text("sort", ""), columns);
        return order == null ? rows : rows.stream().sorted(order).toList();
    }

    private static <T> @Nullable Comparator<T> find(String sort, Map<String, Comparator<T>> columns) {
        boolean descending = sort.startsWith("-");
        Comparator<T> column = columns.get(descending ? sort.substring(1) : sort);
        return column != null && descending ? column.reversed() : column;
    }
}
