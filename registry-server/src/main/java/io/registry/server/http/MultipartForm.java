package io.registry.server.http;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A multipart form (RFC 7578). Its part {@code file} is an upload, and all others are parameters.
 *
 * <p>The permission check needs the parameters, so this runs for any caller, on the body that is already buffered.
 * Tomcat's {@code getParts} needs an unread body, and its internal parser skips unnamed parts without counting them.
 */
public final class MultipartForm {
    private static final Pattern BOUNDARY = Pattern.compile("(?i)boundary=(?:\"([^\"]{1,70})\"|([^\\s;\"]{1,70}))");
    private static final Pattern NAME = Pattern.compile("(?i);\\s?name=\"?([^\";\\r]{1,64})");
    private static final String BLANK_LINE = "\r\n\r\n";
    private static final String FILE = "file";
    private static final int PARTS_MAX = 32;

    private final Map<String, ByteBuffer> parts = new LinkedHashMap<>();

    private MultipartForm(byte[] body, String delimiter) {
        // One character for each byte, so that positions are the same in both.
        String text = new String(body, StandardCharsets.ISO_8859_1);
        int at = text.indexOf(delimiter);
        for (int count = 1; at < 0 || !text.startsWith("--", at + delimiter.length()); count++) {
            int headersEnd = at < 0 ? -1 : text.indexOf(BLANK_LINE, at);
            int start = headersEnd + BLANK_LINE.length();
            int end = headersEnd < 0 ? -1 : text.indexOf("\r\n" + delimiter, start);
            if (end < 0 || count > PARTS_MAX) {
                throw Fault.BAD_PARAMETER.error(
                        "body: unreadable at part " + count + " (expected: a multipart form of at most " + PARTS_MAX
                                + " parts)",
                        "body");
            }
            Matcher name = NAME.matcher(text).region(at, headersEnd);
            if (name.find() && parts.put(name.group(1), ByteBuffer.wrap(body, start, end - start)) != null) {
                throw Fault.BAD_PARAMETER.error(
                        UntrustedText.sanitize(name.group(1)) + ": given twice (expected: once)", name.group(1));
            }
            at = end + 2;
        }
    }

    /**
     * Splits a body into its parts; returns null if its content type names no boundary.
     *
     * @throws RegistryException if the form is malformed, has too many parts, or has a name twice
     */
    public static @Nullable MultipartForm read(String contentType, byte[] body) {
        Matcher boundary = BOUNDARY.matcher(contentType);
        return boundary.find()
                ? new MultipartForm(body, "--" + boundary.group(boundary.group(1) == null ? 2 : 1))
                : null;
    }

    /** Returns the parameters of the query, followed by those of this form. */
    public Params after(Params query) {
        Map<String, String> fields = new LinkedHashMap<>();
        parts.forEach((name, value) -> {
            if (!name.equals(FILE)) {
                fields.put(name, Utf8Text.decode(name, value));
            }
        });
        return query.plus(fields);
    }

    /** Returns the upload; empty if there is none. */
    public byte[] file() {
        ByteBuffer file = parts.getOrDefault(FILE, ByteBuffer.allocate(0));
        byte[] bytes = new byte[file.remaining()];
        file.duplicate().get(bytes);
        return bytes;
    }
}
