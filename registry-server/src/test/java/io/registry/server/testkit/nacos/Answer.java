package io.registry.server.testkit.nacos;

import java.util.List;
import java.util.Map;

/** The status and JSON of a response of the v3 API. */
record Answer(int status, Object body) {

    static Answer of(Object data) {
        return new Answer(200, Map.of("code", 0, "message", "success", "data", data));
    }

    static Answer page(List<?> items) {
        return of(Map.of(
                "totalCount",
                items.size(),
                "pageNumber",
                1,
                "pagesAvailable",
                items.isEmpty() ? 0 : 1,
                "pageItems",
                items));
    }

    static Answer refusal(int status, int code) {
        return new Answer(status, Map.of("code", code, "message", "refused", "data", "refused by the stand-in"));
    }
}
