package io.registry.server.http;

import io.registry.proto.json.Utf8Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The answer of v2 and v3: code, message and data. */
public final class ResultBody {

    /** The codes that this server answers with. Numbers and messages are the wire protocol's. */
    public enum Code {
        PARAMETER_MISSING(10000, "parameter missing"),
        ACCESS_DENIED(10001, "access denied"),
        PARAMETER_INVALID(20002, "parameter validate error"),
        NOT_FOUND(20004, "resource not found"),
        /** A compare-and-set failed. */
        CONFLICT(20005, "resource conflict"),
        TOO_MANY_GRAY_RELEASES(20010, "config gray version version over max count"),
        GRAY_RULE(20011, "config gray rule format invalid"),
        GRAY_VERSION(20012, "config gray rule version invalid"),
        WEIGHT(21001, "weight error"),
        METADATA(21002, "instance metadata error"),
        /** A heartbeat for an unknown instance. */
        INSTANCE_NOT_FOUND(21003, "instance not found"),
        /** An instance that contradicts itself or its service. */
        INSTANCE(21004, "instance error"),
        SELECTOR(21006, "selector error"),
        SERVICE_EXISTS(21007, "service already exist"),
        SERVICE_NOT_FOUND(21008, "service not exist"),
        SERVICE_NOT_EMPTY(21009, "service delete failure"),
        /** The namespace is malformed or in use, or (v2) already exists. */
        NAMESPACE_ILLEGAL(22000, "illegal namespace"),
        NAMESPACE_NOT_FOUND(22001, "namespace not exist"),
        /** Used by v3 only. */
        NAMESPACE_EXISTS(22002, "namespace already exist"),
        /** An unknown state, or a call that the current state forbids. */
        ILLEGAL_STATE(23000, "illegal state"),
        SERVER_ERROR(30000, "server error"),
        /** A clone has copied nothing. */
        DATA_EMPTY(100005, "Imported file data is empty");

        private final int number;
        private final String message;

        Code(int number, String message) {
            this.number = number;
            this.message = message;
        }
    }

    private static final byte[] HEAD = "{\"code\":0,\"message\":\"success\",\"data\":".getBytes(StandardCharsets.UTF_8);
    private static final byte[] END = {'}'};
    private static final byte[] UNREACHABLE = ",\"unreachable\":".getBytes(StandardCharsets.UTF_8);
    private static final byte[] NOTHING = new byte[0];

    public static final Response OK = success(new Utf8Json(8).value("ok"));

    /** A success whose data is null. */
    public static final Response NULL = success(new Utf8Json(4).value((String) null));

    private ResultBody() {}

    public static Response success(Utf8Json data) {
        return Response.json(HEAD, data.toBytes(), END);
    }

    /** Returns data collected from all members, and names the unreachable ones if there are any. */
    public static Response success(Utf8Json data, List<String> unreachable) {
        return success(data.toBytes(), unreachable);
    }

    static Response success(byte[] data, List<String> unreachable) {
        if (unreachable.isEmpty()) {
            return Response.json(HEAD, data, END);
        }
        byte[] named = new Utf8Json(64).value(unreachable).toBytes();
        return Response.json(HEAD, data, joined(joined(UNREACHABLE, named), END));
    }

    /** Wraps another response's body in the envelope, without copying its shared part. */
    public static Response success(Response bare) {
        return Response.json(joined(HEAD, bare.head()), bare.shared(), joined(bare.tail(), END));
    }

    /** Returns an error with the code's default message. */
    public static Response error(int status, Code code, @Nullable String detail) {
        return error(status, code, code.message, detail);
    }

    public static Response error(int status, Code code, String message, @Nullable String detail) {
        return error(status, begin(code, message).field("data", detail));
    }

    /** Returns an error with the code's default message, whose data is a record. */
    public static Response refusal(int status, Code code, Record data) {
        return refusal(status, code, code.message, data);
    }

    /** Returns an error whose data is a record. */
    public static Response refusal(int status, Code code, String message, Record data) {
        return error(status, begin(code, message).name("data").rawValue(RecordJson.bytes(data)));
    }

    private static Utf8Json begin(Code code, String message) {
        return new Utf8Json(128).beginObject().field("code", code.number).field("message", message);
    }

    private static Response error(int status, Utf8Json body) {
        return new Response(
                status, "application/json", Map.of(), body.endObject().toBytes(), NOTHING, NOTHING);
    }

    private static byte[] joined(byte[] first, byte[] second) {
        byte[] both = new byte[first.length + second.length];
        System.arraycopy(first, 0, both, 0, first.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
