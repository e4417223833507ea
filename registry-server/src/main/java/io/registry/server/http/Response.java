package io.registry.server.http;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response. The body has three parts, so that responses can share a long list without copying it. The arrays
 * must not be modified.
 *
 * @param headers additional headers
 * @param shared the middle of the body, which other responses may also use
 */
// Responses are never compared, and share their arrays on purpose.
@SuppressWarnings("ArrayRecordComponent")
public record Response(
        int status,
        @Nullable String contentType,
        Map<String, String> headers,
        byte[] head,
        byte[] shared,
        byte[] tail) {

    private static final byte[] NOTHING = new byte[0];
    private static final String JSON = "application/json";
    private static final String TEXT = "text/plain;charset=UTF-8";

    /** The header with the fault of an error, see {@link io.registry.server.core.model.Fault}. */
    public static final String FAULT = "Registry-Fault";

    /** The plain {@code ok} of a successful write. */
    public static final Response OK = text(200, "ok");

    /** Returns a JSON answer with status 200. */
    public static Response json(byte[] body) {
        return json(200, body);
    }

    public static Response json(int status, byte[] body) {
        return new Response(status, JSON, Map.of(), body, NOTHING, NOTHING);
    }

    /** Returns a JSON answer with status 200 whose middle is shared with others. */
    public static Response json(byte[] head, byte[] shared, byte[] tail) {
        return new Response(200, JSON, Map.of(), head, shared, tail);
    }

    /** Returns a JSON answer with status 200 that names its charset. */
    public static Response jsonUtf8(byte[] body) {
        return jsonUtf8(200, body);
    }

    /** Returns a JSON answer that names its charset. */
    public static Response jsonUtf8(int status, byte[] body) {
        return new Response(status, "application/json;charset=UTF-8", Map.of(), body, NOTHING, NOTHING);
    }

    public static Response text(int status, String text) {
        return new Response(status, TEXT, Map.of(), bytes(text), NOTHING, NOTHING);
    }

    /** Returns an answer with status 200 whose whole body is shared with others. */
    public static Response shared(String contentType, byte[] body) {
        return new Response(200, contentType, Map.of(), NOTHING, body, NOTHING);
    }

    /** Returns a body without a content type, as Nacos's filters do. */
    public static Response bare(int status, String text) {
        return new Response(status, null, Map.of(), bytes(text), NOTHING, NOTHING);
    }

    /** Returns the refusal of a malformed parameter: the text and an end of line, without a content type. */
    public static Response malformed(String text) {
        return new Response(400, null, Map.of(), bytes(text + "\r\n"), NOTHING, NOTHING);
    }

    /** Returns a copy whose only additional header is {@code Authorization}. */
    public Response withBearer(String token) {
        return with(Map.of("Authorization", "Bearer " + token));
    }

    /** Returns a copy that also names the fault of this error. */
    public Response because(String fault) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(FAULT, fault);
        return with(all);
    }

    /** Returns a copy with the additional headers replaced. */
    public Response with(Map<String, String> others) {
        return new Response(status, contentType, others, head, shared, tail);
    }

    /** Returns a form that many calls can send, with the memory of its body counted once. */
    public Response asShared() {
        return shared.length > 0 ? this : new Response(status, contentType, headers, NOTHING, head, tail);
    }

    /** Returns the parts of the body; some may be empty. */
    public byte[][] parts() {
        return new byte[][] {head, shared, tail};
    }

    public int length() {
        return head.length + shared.length + tail.length;
    }

    public String body() {
        return string(head) + string(shared) + string(tail);
    }

    private static String string(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
