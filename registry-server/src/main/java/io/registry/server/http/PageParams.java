package io.registry.server.http;

import io.registry.server.core.model.Fault;
import io.registry.server.core.query.Paging;

/** The parameters that choose a page. */
public final class PageParams {

    public static final Param<Integer> NUMBER = Param.integer("pageNo", "The page, counted from 1.");
    public static final Param<Integer> SIZE =
            Param.integer("pageSize", "Items per page. A page that is too large is rejected, never shortened.");

    private PageParams() {}

    /** Both are optional, and must be positive. */
    public static ParamGroup<Paging> positive(int defaultSize) {
        return of(positive(NUMBER).orElse(1), positive(SIZE).orElse(defaultSize));
    }

    /** Both are optional, and any number is accepted, as in Nacos's older calls. */
    public static ParamGroup<Paging> lenient(int defaultSize) {
        return of(NUMBER.orElse(1), SIZE.orElse(defaultSize));
    }

    /** Takes variants of {@link #NUMBER} and {@link #SIZE}. */
    public static ParamGroup<Paging> of(Param.Given<Integer> number, Param.Given<Integer> size) {
        return ParamGroup.of(params -> new Paging(params.get(number), params.get(size)), number, size);
    }

    /** Rejects a page that has more than so many of a list's items. */
    public static void checkItems(Paging paging, int total, int itemsMax) {
        if (Math.min(paging.size(), total - paging.offset()) > itemsMax) {
            throw SIZE.refusal(paging.size(), "at most " + itemsMax + " for a list of " + total + " items");
        }
    }

    /** Rejects a value below 1 with Nacos's message. */
    public static Param<Integer> positive(Param<Integer> param) {
        return param.map(value -> {
            if (value < 1) {
                throw Fault.BAD_VALUE.error(
                        "Required parameter '" + param.name() + "' should be positive integer, current is " + value,
                        param.name(),
                        value);
            }
            return value;
        });
    }
}
