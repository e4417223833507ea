package io.registry.server.http;

import com.fasterxml.jackson.annotation.JsonValue;
import io.registry.api.error.ErrorCode;
import io.registry.proto.json.Utf8Json;
import io.registry.server.core.model.Fault;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import tools.jackson.databind.util.RawValue;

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
            throw Fault.LIST_TOO_LONG.as(
                    ErrorCode.INVALID_PARAMETER, tooLong("page", BYTES_MAX, "by a smaller pageSize"));
        }
    }

    /** Converts the items of a page to the rows that {@link RecordJson} writes; rejects the call if they exceed the limit. */
    public static <T, R> Page<R> rows(Page<T> page, Function<T, R> row) {
        if (page.pageItems().size() <= Paging.SIZE_MAX) {
            return page.map(row);
        }
        return new Page<>(
                page.totalCount(), page.pageNumber(), page.pagesAvailable(), new EncodedRows<>(page.pageItems(), row));
    }

    /** Rows that had to be encoded to learn their size. {@link RecordJson} copies that JSON, one row at a time. */
    private static final class EncodedRows<R> extends AbstractList<R> {
        private final List<R> rows = new ArrayList<>();
        private final List<byte[]> encoded = new ArrayList<>();

        <T> EncodedRows(List<T> items, Function<T, R> row) {
            long bytes = 0;
            for (T item : items) {
                checkPage(bytes);
                R converted = row.apply(item);
                byte[] json = RecordJson.bytes(converted);
                rows.add(converted);
                encoded.add(json);
                bytes += json.length;
            }
        }

        @JsonValue
        Iterator<RawValue> json() {
            return encoded.stream()
                    .map(json -> new RawValue(new String(json, StandardCharsets.UTF_8)))
                    .iterator();
        }

        @Override
        public R get(int index) {
            return rows.get(index);
        }

        @Override
        public int size() {
            return rows.size();
        }
    }

    /**
     * Rejects the call if an unpaged list already exceeds the limit.
     *
     * @param shorter a hint on how to request a shorter list
     */
    public static void checkRoom(Utf8Json body, long bytesMax, String shorter) {
        if (body.size() > bytesMax) {
            throw Fault.LIST_TOO_LONG.error(tooLong("list", bytesMax, shorter));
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
