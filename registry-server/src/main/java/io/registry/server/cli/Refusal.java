package io.registry.server.cli;

import io.registry.server.codec.SavedText;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The server answered with an error. The message has its reason, without the JSON and the codes around it. */
final class Refusal extends CommandFailure {

    private static final long serialVersionUID = 1L;

    static final String NO_REGISTRY = "the answer is not a registry's (expected: its HTTP port in --server)";

    private final int status;

    Refusal(int status, byte[] body) {
        super("refused with status " + status + ": " + reason(SavedText.of(body).strip()));
        this.status = status;
    }

    /** Returns whether another login could help. */
    boolean isDenial() {
        return status == 401 || status == 403;
    }

    private static String reason(String body) {
        if (body.isEmpty()) {
            return "no reason given";
        }
        String text = body.startsWith("{") ? message(body) : body;
        if (text.isEmpty() || text.startsWith("<")) {
            return NO_REGISTRY;
        }
        return text.replaceFirst("^(Code: \\d+, Message|errCode: \\d+, errMsg): ", "")
                .replaceAll("[\\s\\p{Cntrl}]+", " ")
                .strip();
    }

    /** An envelope has the reason in {@code data}; a denial and an internal error have it in {@code message}. */
    private static String message(String json) {
        try {
            JsonNode answer = JsonMapper.shared().readTree(json);
            JsonNode reason = answer.path(answer.path("data").isString() ? "data" : "message");
            return reason.isString() ? reason.asString() : answer.path("error").asString("");
        } catch (JacksonException e) {
            return "";
        }
    }
}
