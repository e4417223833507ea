package io.registry.server.core.query;

import java.util.ArrayList;
import java.util.List;

/**
 * The page of a list that a caller asks for.
 *
 * @param number counts from 1; smaller values mean the first page
 * @param size the page is empty unless this is positive
 */
public record Paging(int number, int size) {

    /** The most rows on a page of the admin queries. A page of no more items is short enough for any list. */
    public static final int SIZE_MAX = 500;

    /** Returns the number of items before this page. */
    public long offset() {
        return (Math.max(1, number) - 1L) * Math.max(0, size);
    }

    /** Counts a whole list and keeps this page of it, in one pass. */
    public <T> Page<T> of(Iterable<T> all) {
        long offset = offset();
        List<T> items = new ArrayList<>();
        int total = 0;
        for (T item : all) {
            if (total++ >= offset && items.size() < size) {
                items.add(item);
            }
        }
        return page(items, total);
    }

    /** Returns a page of items that are chosen already, from a list of {@code total} items. */
    public <T> Page<T> page(List<T> items, int total) {
        return new Page<>(total, number, size <= 0 ? 0 : (int) ((total + (size - 1L)) / size), items);
    }
}
