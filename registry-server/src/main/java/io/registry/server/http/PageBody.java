package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.proto.json.Utf8Json;

/** The object in which pages are shown by v3 and of accounts, and the words in which they are refused. */
public final class PageBody {

    /** What a page with all instances of its services may have, or a list that has no pages: a fraction of the smallest heap. */
    public static final int BYTES_MAX = 16 * 1024 * 1024;

    private PageBody() {}

    /** Refuses to add another item to a page that is too long already. */
    public static void checkRoom(Utf8Json body) {
        checkRoom(body, BYTES_MAX, "page", "by a smaller pageSize");
    }

    /**
     * Refuses to add another item to a list that has no pages and is too long already.
     *
     * @param bytesMax how long it may be
     * @param shorter what makes it shorter, as its callers are told
     */
    public static void checkRoom(Utf8Json body, long bytesMax, String shorter) {
        checkRoom(body, bytesMax, "list", shorter);
    }

    private static void checkRoom(Utf8Json body, long bytesMax, String what, String shorter) {
        if (body.size() > bytesMax) {
            throw new RegistryException(
                    ErrorCode.OVER_LIMIT,
                    "bytes of this " + what + ": more than " + bytesMax + " (expected: fewer, such as " + shorter
                            + ")");
        }
    }

    /** Adds a list of texts that has no pages, as far as there is room. */
    public static Utf8Json list(Utf8Json body, Iterable<String> texts, String shorter) {
        body.beginArray();
        for (String text : texts) {
            checkRoom(body, BYTES_MAX, shorter);
            body.value(text);
        }
        return body.endArray();
    }

    /** Returns a number that, if it is there, must be positive. */
    public static int positive(FormParams params, String name, int otherwise) {
        int value = params.integer(name, otherwise);
        if (value < 1) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "Required parameter '" + name + "' should be positive integer, current is " + value);
        }
        return value;
    }

    /** Begins a page; its items follow. */
    public static Utf8Json begin(int total, int page, int size) {
        return new Utf8Json(1024)
                .beginObject()
                .field("totalCount", total)
                .field("pageNumber", page)
                .field("pagesAvailable", (total + size - 1) / size)
                .name("pageItems")
                .beginArray();
    }

    /** Ends a page. */
    public static Utf8Json end(Utf8Json body) {
        return body.endArray().endObject();
    }

    /** Returns the refusal of a list of something that is not there: status 404, but the code of a failure. */
    public static RejectedRequest notFound(String text) {
        return new RejectedRequest(ResultBody.error(404, ResultBody.Code.SERVER_ERROR, text));
    }
}
