package io.registry.server.remote;

import java.net.ConnectException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Says in one line why an HTTP call failed. */
public final class Reasons {

    private static final int NOT_FOUND = 20004;

    private Reasons() {}

    /** Returns the reason in an error response, without the JSON and the codes around it; empty if it is no registry's. */
    public static String ofRefusal(byte[] response) {
        String body = new String(response, StandardCharsets.UTF_8).strip();
        if (body.isEmpty()) {
            return "no reason given";
        }
        String text = body.startsWith("{") ? message(body) : body;
        if (text.startsWith("<")) {
            return "";
        }
        return text.replaceFirst("^(Code: \\d+, Message|errCode: \\d+, errMsg): ", "")
                // Nacos's clients need these words even where no user was named.
                .replaceFirst("^user not found! (?=This needs a login)", "")
                .replaceAll("[\\s\\p{Cntrl}]+", " ")
                .strip();
    }

    /** Returns whether an error response is an envelope with the code for something that does not exist. */
    static boolean isAbsence(byte[] response) {
        try {
            return Json.parse(response).path("code").asInt(0) == NOT_FOUND;
        } catch (JacksonException e) {
            return false;
        }
    }

    /** An envelope has the reason in {@code data}; a denial and an internal error have it in {@code message}. */
    private static String message(String json) {
        try {
            JsonNode answer = Json.parse(json.getBytes(StandardCharsets.UTF_8));
            JsonNode reason = answer.path(answer.path("data").isString() ? "data" : "message");
            return reason.isString() ? reason.asString() : answer.path("error").asString("");
        } catch (JacksonException e) {
            return "";
        }
    }

    /** Most exceptions of the JDK's client have no message. */
    public static String ofSilence(Throwable failure) {
        String message = failure.getMessage();
        // The message then quotes what was received.
        String other = message == null
                ? "the connection was closed"
                : message.contains("status line") ? "not HTTP/1.1; it may be the gRPC port" : message;
        return describe(
                failure,
                refusal -> ": " + refusal.getMessage()
                        + "; name a CA file, or a trust store with java -Djavax.net.ssl.trustStore=FILE",
                other);
    }

    /** The same for a call whose URL is a secret. It quotes no exception, which may quote the host or the response. */
    public static String withoutAddress(Throwable failure) {
        return describe(failure, refusal -> "", "the connection failed before a whole response");
    }

    private static String describe(Throwable failure, Function<Throwable, String> certificateDetail, String other) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException) {
                return "unknown host";
            }
            if (cause instanceof GeneralSecurityException) {
                return "its certificate is not accepted" + certificateDetail.apply(cause);
            }
            if (cause instanceof HttpTimeoutException || cause instanceof TimeoutException) {
                return "timed out";
            }
        }
        return failure instanceof ConnectException ? "cannot connect" : other;
    }
}
