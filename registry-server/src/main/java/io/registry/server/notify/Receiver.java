package io.registry.server.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.server.http.RecordJson;
import io.registry.server.remote.BoundedBody;
import io.registry.server.remote.Reasons;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Calls a target, and judges its response. It follows no redirect, and bounds the time and size of a response.
 *
 * <p>DingTalk, Feishu and WeCom must answer with their code of success. For Slack, an HTML page is a failure, and so
 * is JSON that reports one in {@code ok}, {@code success}, {@code code} or {@code errcode}. Status 410 is retried,
 * although Standard Webhooks suggests stopping.
 *
 * <p>Chats and firewalls refuse texts for their words, with codes that no list has whole. So after some refusals in a
 * row, each further one is followed at once by the numbers of the events. A chat that refuses these too loses nothing.
 *
 * <p><b>Threading</b>: the thread of the target's calls, which it blocks.
 */
final class Receiver {

    /** For the headers, and again for the body. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final int RESPONSE_KB_MAX = 64;

    /** A single refusal may be a passing fault, for which no text shall be given up. */
    private static final int REFUSALS_BEFORE_COUNTS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(Receiver.class);

    /** A proxy may answer with its login page. The content type cannot tell, since Slack declares its "ok" as HTML. */
    private static final Pattern PAGE = Pattern.compile("[\\s\ufeff]*<");

    private final Format format;
    private final Requests requests;
    private final LongSupplier wallMillis;
    private @Nullable HttpClient http;
    private int refusals;

    Receiver(Requests requests, LongSupplier wallMillis) {
        this.format = requests.target().format();
        this.requests = requests;
        this.wallMillis = wallMillis;
    }

    /** Returns nothing if the receiver has accepted the message. */
    Optional<Failure> send(Message message) {
        Optional<Failure> failure = call(message, false);
        if (format.isChat()
                && failure.filter(Failure::refused).isPresent()
                && ++refusals >= REFUSALS_BEFORE_COUNTS
                && call(message, true).isEmpty()) {
            LOG.warn(
                    "a text was refused, so only its counts were sent: target={} cause=\"{}\"",
                    requests.target().name(),
                    failure.get().cause());
            failure = Optional.empty();
        }
        if (failure.isEmpty()) {
            refusals = 0;
        }
        return failure;
    }

    private Optional<Failure> call(Message message, boolean countsOnly) {
        HttpRequest request = requests.of(message, countsOnly, wallMillis.getAsLong())
                .timeout(TIMEOUT)
                .build();
        BoundedBody body = new BoundedBody(RESPONSE_KB_MAX << 10, TIMEOUT);
        try {
            return judge(http().send(request, head -> body));
        } catch (IOException | IllegalArgumentException e) {
            Throwable failure = body.failureOr(e);
            return Optional.of(new Failure(
                    failure instanceof BoundedBody.TooLong
                            ? "a response of more than " + RESPONSE_KB_MAX + " KB"
                            : Reasons.withoutAddress(failure)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(new Failure("the server is stopping"));
        }
    }

    /** Built at the first call, which most members never make. */
    private HttpClient http() {
        if (http == null) {
            http = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .build();
        }
        return http;
    }

    private Optional<Failure> judge(HttpResponse<byte[]> response) {
        Duration wait = retryAfter(response.headers().firstValue("Retry-After").orElse("0"));
        String status = "status " + response.statusCode();
        boolean success = response.statusCode() / 100 == 2;
        boolean refused = response.statusCode() != 429 && wait.compareTo(Duration.ZERO) <= 0;
        if (format == Format.JSON || format == Format.SLACK) {
            String refusal = success && format == Format.SLACK ? refusalIn(response.body()) : "";
            return success && refusal.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Failure(status + refusal, wait, refused));
        }
        // These robots also refuse with status 200, and a proxy may answer for them.
        String field = format == Format.FEISHU ? "code" : "errcode";
        Integer code = number(response.body(), field);
        if (code == null) {
            return Optional.of(new Failure(success ? status + " without the field " + field : status, wait, refused));
        }
        return success && code == 0
                ? Optional.empty()
                : Optional.of(new Failure(status + ", " + field + " " + code, wait, refused));
    }

    /** The chats that take Slack's format have no common answer for a success, so this looks for the known refusals. */
    private static String refusalIn(byte[] body) {
        if (PAGE.matcher(new String(body, UTF_8)).lookingAt()) {
            return " with an HTML page";
        }
        for (String field : List.of("ok", "success")) {
            JsonNode value = json(body).path(field);
            if (value.isBoolean()) {
                return value.booleanValue() ? "" : ", " + field + " false";
            }
        }
        for (String field : List.of("code", "errcode")) {
            Integer code = number(body, field);
            // A relay may repeat its status.
            if (code != null && code != 0 && code / 100 != 2) {
                return ", " + field + " " + code;
            }
        }
        return "";
    }

    private static @Nullable Integer number(byte[] body, String field) {
        JsonNode value = json(body).path(field);
        return value.isInt() ? value.intValue() : null;
    }

    private static JsonNode json(byte[] body) {
        try {
            return RecordJson.MAPPER.readTree(body);
        } catch (JacksonException notJson) {
            return RecordJson.MAPPER.missingNode();
        }
    }

    /** The header has seconds or a date. Anything else asks for no wait. */
    private Duration retryAfter(String header) {
        if (header.matches("\\d{1,15}")) {
            return Duration.ofSeconds(Long.parseLong(header));
        }
        try {
            Instant until = DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from);
            return Duration.between(Instant.ofEpochMilli(wallMillis.getAsLong()), until);
        } catch (DateTimeParseException malformed) {
            return Duration.ZERO;
        }
    }
}
