package io.registry.server.http;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** The {@code sort} parameter: the name of a column, after a minus for descending order. */
public final class SortOrder {
    private SortOrder() {}

    public static <T> Comparator<T> of(String sort, Map<String, Comparator<T>> columns) {
        boolean descending = sort.startsWith("-");
        Comparator<T> column = columns.get(descending ? sort.substring(1) : sort);
        if (column == null) {
            throw Values.refusal(
                    "sort",
                    sort,
                    "one of " + String.join(", ", new TreeSet<>(columns.keySet())) + ", optionally after a minus");
        }
        return descending ? column.reversed() : column;
    }

    /** Sorts the rows if the call asks for it. Equal rows keep their order. */
    public static <T> List<T> apply(HttpCall call, List<T> rows, Map<String, Comparator<T>> columns) {
        String sort = call.params().text("sort");
        return sort == null ? rows : rows.stream().sorted(of(sort, columns)).toList();
    }
}
