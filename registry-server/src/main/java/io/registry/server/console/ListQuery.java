package io.registry.server.console;

import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.SearchTerms;
import io.registry.server.http.SortOrder;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The parameters that search, sort and page a list. It travels between members, so the names of its components are fixed.
 *
 * @param sort a column, with a leading minus for descending order; empty for the list's own order
 */
record ListQuery(SearchTerms search, String sort, int pageNo, int pageSize) {
    static final ListQuery FIRST = new ListQuery(SearchTerms.NONE, "", 1, 50);

    /** For a page of a merged list, each member sends all its rows up to the end of that page. */
    private static final int MERGED_ROWS_MAX = 2_000;

    /** Returns the parameters of a list with these columns. */
    static ParamGroup<ListQuery> params(Map<String, ?> columns) {
        Param.Given<String> sort = SortOrder.param(columns);
        ParamGroup<Paging> paging = PageParams.positive(FIRST.pageSize);
        return ParamGroup.of(
                params -> {
                    SearchTerms search = params.get(SearchTerms.PARAM);
                    Paging page = params.get(paging);
                    return new ListQuery(search, params.get(sort), page.number(), page.size());
                },
                SearchTerms.PARAM,
                sort,
                paging);
    }

    /** Returns the requested order; {@code own} breaks ties, so that pages are stable. */
    <T> Comparator<T> order(Map<String, Comparator<T>> columns, Comparator<T> own) {
        return sort.isEmpty() ? own : SortOrder.of(sort, columns).thenComparing(own);
    }

    /**
     * Returns what to ask of each member: one page with all rows up to the end of this one. Members of every version accept
     * its size. Rejects a page that is too far back.
     */
    ListQuery head() {
        checkDepth((long) pageNo * Math.min(pageSize, Paging.SIZE_MAX));
        return new ListQuery(search, sort, 1, depth());
    }

    /** Returns how many rows a member sends. */
    int depth() {
        return (int) Math.min(MERGED_ROWS_MAX, (long) pageNo * pageSize);
    }

    /** Returns this page from the rows that the members have sent for its {@link #head}. */
    <T> Page<T> merged(Collection<T> rows, Comparator<T> order, int total) {
        Page<T> page = page(rows, order, total);
        if (new Paging(pageNo, pageSize).offset() < total) {
            checkDepth(Math.min(total, (long) pageNo * pageSize));
        }
        return page;
    }

    private void checkDepth(long lastRow) {
        if (lastRow > MERGED_ROWS_MAX) {
            throw PageParams.NUMBER.refusal(
                    pageNo, "a page within the first " + MERGED_ROWS_MAX + " rows; search or sort to reach the others");
        }
    }

    /** {@code rows} may lack those after the requested page. */
    <T> Page<T> page(Collection<T> rows, Comparator<T> order, int total) {
        return page(rows.stream().sorted(order), total);
    }

    <T> Page<T> page(Stream<T> sorted, int total) {
        Paging paging = new Paging(pageNo, pageSize);
        PageParams.checkItems(paging, total, Paging.SIZE_MAX);
        return paging.page(sorted.skip(paging.offset()).limit(pageSize).toList(), total);
    }
}
