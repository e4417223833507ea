package io.registry.server.core.query;

import java.util.List;
import java.util.function.Function;

/**
 * One page of a list. The names of the components are those of Nacos's JSON.
 *
 * @param totalCount the number of items on all pages
 */
public record Page<T>(int totalCount, int pageNumber, int pagesAvailable, List<T> pageItems) {

    public <R> Page<R> map(Function<? super T, R> row) {
        return new Page<>(
                totalCount,
                pageNumber,
                pagesAvailable,
                pageItems.stream().map(row).toList());
    }
}
