package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.proto.json.Utf8Json;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The JSON of paged lists in the v3 and account APIs, and the size limits of lists. */
public final class PageBody {

    /** The limit for a page or an unpaged list: a fraction of the smallest heap. */
    public static final int BYTES_MAX = 16 * 1024 * 1024;

    private PageBody() {}

    /** Rejects the call if the page already exceeds the limit. */
    public static void checkRoom(Utf8Json body) {
        checkPage(body.size());
    }

    private static void checkPage(long bytes) {
        if (bytes > BYTES_MAX) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER, tooLong("page", BYTES_MAX, "by a smaller pageSize"));
        }
    }

    /** Converts the items of a page to the rows that {@link RecordJson} writes; rejects the call if they exceed the limit. */
    public static <T, R> Page<R> rows(Page<T> page, Function<T, R> row) {
        if (page.pageItems().size() <= Paging.SIZE_MAX) {
            return page.map(row);
        }
        LongAdder bytes = new LongAdder();
        return page.map(item -> {
            checkPage(bytes.sum());
            R converted = row.apply(item);
            bytes.add(RecordJson.bytes(converted).length);
            return converted;
        });
    }

    /**
     * Rejects the call if an unpaged list already exceeds the limit.
     *
     * @param shorter a hint on how to request a shorter list
     */
    public static void checkRoom(Utf8Json body, long bytesMax, String shorter) {
        if (body.size() > bytesMax) {
            throw new RegistryException(ErrorCode.OVER_LIMIT, tooLong("list", bytesMax, shorter));
        }
    }

    private static String tooLong(String what, long bytesMax, String shorter) {
        return "bytes of this " + what + ": more than " + bytesMax + " (expected: fewer, such as " + shorter + ")";
    }

    /** Writes an unpaged list, and rejects the call if it exceeds the limit. */
    public static Utf8Json list(Utf8Json body, Iterable<String> texts, String shorter) {
        body.beginArray();
        for (String text : texts) {
            checkRoom(body, BYTES_MAX, shorter);
            body.value(text);
        }
        return body.endArray();
    }

    /** Writes a page item by item, and rejects the call if it exceeds the limit. */
    public static <T> Utf8Json write(Page<T> page, BiConsumer<T, Utf8Json> item) {
        Utf8Json body = new Utf8Json(1024)
                .beginObject()
                .field("totalCount", page.totalCount())
                .field("pageNumber", page.pageNumber())
                .field("pagesAvailable", page.pagesAvailable())
                .name("pageItems")
                .beginArray();
        for (T each : page.pageItems()) {
            checkRoom(body);
            item.accept(each, body);
        }
        return body.endArray().endObject();
    }

    /** Returns status 404 with the code of a server error, as Nacos does. */
    public static RejectedRequest notFound(String text) {
        return new RejectedRequest(ResultBody.error(404, ResultBody.Code.SERVER_ERROR, text));
    }
}
