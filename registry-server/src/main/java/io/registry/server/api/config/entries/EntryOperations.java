package io.registry.server.api.config.entries;

import io.registry.proto.codec.ConfigAnswers;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.V1Result;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads, publishes and removes one entry. */
public final class EntryOperations {

    public static final Param<String> SHOW = Param.text(
            "show", "With all, returns the entry with its details as JSON, or an empty body if it is absent.");
    public static final Response TRUE = RecordJson.success(true);

    private static final String ABSENT_V2 =
            "{\"code\":20004,\"message\":\"resource not found\",\"data\":\"" + ConfigAnswers.ABSENT + "\"}\n";

    /** The HTTP date format. */
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    private enum Form {
        TEXT,
        JSON_TEXT,
        JSON_ROW
    }

    private final ConfigCalls calls;
    private final LongTexts longTexts;

    public EntryOperations(ConfigCalls calls, LongTexts longTexts) {
        this.calls = calls;
        this.longTexts = longTexts;
    }

    public Operation publishOperation() {
        return Operation.of("Creates or replaces an entry.", call -> publish(call, TRUE))
                .params(ConfigParams.KEY, ConfigCalls.DRAFT, ConfigCalls.CONDITION, ConfigCalls.VARIANTS)
                .carrying(calls.configuration().textBytesMax())
                .returns(Boolean.class);
    }

    public Response publish(HttpCall call, Response done) {
        calls.publish(call);
        return done;
    }

    public Operation describeOperation() {
        return Operation.of("Sets the description and the tags of an entry, and nothing else.", this::describe)
                .params(ConfigParams.KEY, ConfigCalls.METADATA, ConfigCalls.MESSAGE)
                .returns(Boolean.class);
    }

    private Response describe(HttpCall call) {
        calls.describe(call);
        return TRUE;
    }

    public Operation removeOperation() {
        return Operation.of("Removes an entry.", call -> remove(call, TRUE))
                .params(ConfigParams.KEY, ConfigCalls.CONDITION, ConfigCalls.VARIANTS, ConfigCalls.MESSAGE)
                .returns(Boolean.class);
    }

    public Response remove(HttpCall call, Response done) {
        calls.remove(call);
        return done;
    }

    public static boolean showsDetails(HttpCall call) {
        return "all".equals(call.params().get(SHOW));
    }

    public Response readV1(HttpCall call) {
        if (showsDetails(call)) {
            ConfigEntry entry = calls.get(call);
            return Response.jsonUtf8(
                    entry == null ? new byte[0] : encode(entry, () -> RecordJson.bytes(row(call, entry))));
        }
        ConfigTexts.Served served = serve(call);
        if (served == null) {
            return Response.jsonUtf8(404, (ConfigAnswers.ABSENT + "\n").getBytes(StandardCharsets.US_ASCII));
        }
        return withHeaders(
                share(call, served, Form.TEXT, () -> Response.text(200, text(call, served.entry()))), served);
    }

    public Operation readV2Operation() {
        return Operation.of("Returns the text of an entry.", this::readV2)
                .params(ConfigParams.KEY, ConfigCalls.TAG)
                .params(HttpClaims.headers())
                .returns(String.class);
    }

    private Response readV2(HttpCall call) {
        ConfigTexts.Served served = serve(call);
        return served == null
                ? Response.bare(404, ABSENT_V2)
                : withHeaders(
                        share(call, served, Form.JSON_TEXT, () -> RecordJson.success(text(call, served.entry()))),
                        served);
    }

    public Operation readV3Operation() {
        return Operation.of("Returns the text that this client gets, or code 20004 if there is none.", this::readV3)
                .params(ConfigParams.KEY, ConfigParams.CONSISTENT, ConfigCalls.TAG)
                .params(HttpClaims.headers())
                .returns(EntryRow.class);
    }

    /** The clients of v3 decrypt by themselves, as those of gRPC do. */
    private Response readV3(HttpCall call) {
        ConfigParams.catchUpIfAsked(call, calls.configuration());
        ConfigTexts.Served served = serve(call);
        return served == null
                ? ResultBody.error(200, ResultBody.Code.NOT_FOUND, null)
                : share(
                        call,
                        served,
                        Form.JSON_ROW,
                        () -> RecordJson.success(EntryRow.of(
                                call.params().get(ConfigParams.KEY),
                                served,
                                served.entry().text())));
    }

    private ConfigTexts.@Nullable Served serve(HttpCall call) {
        ConfigTexts.Served served = calls.serve(call);
        String lost = served == null
                ? calls.configuration().lost().refusal(call.params().get(ConfigParams.KEY))
                : null;
        if (lost != null) {
            // After a status of 500 or more, nacos-client would ask one member after another until its timeout.
            throw new RejectedRequest(ResultBody.error(409, ResultBody.Code.CONFLICT, lost));
        }
        return served;
    }

    public Operation detailOperation(Absence absence) {
        return absence.of("an entry with its details", ConfigAnswers.ABSENT, this::detail)
                .params(ConfigParams.KEY, ConfigParams.CONSISTENT, ConfigCalls.TAG)
                .returns(EntryRow.class);
    }

    private @Nullable Response detail(HttpCall call) {
        ConfigParams.catchUpIfAsked(call, calls.configuration());
        ConfigEntry entry = calls.get(call);
        return entry == null ? null : encode(entry, () -> RecordJson.success(row(call, entry)));
    }

    public Operation catalogOperation() {
        return Operation.of("Returns the details of an entry without its text, or null if it is absent.", this::catalog)
                .params(ConfigParams.KEY)
                .returnsBare(V1Result.class, CatalogRow.class)
                .returnsBare(V1Result.class, Void.class);
    }

    private Response catalog(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        ConfigEntry entry = calls.configuration().get(key);
        return V1Result.success(
                entry == null
                        ? null
                        : CatalogRow.of(entry, calls.configuration().history().newest(key)));
    }

    private Response share(HttpCall call, ConfigTexts.Served served, Form form, Supplier<Response> response) {
        return longTexts.share(call.params().get(ConfigParams.KEY), served, form, response);
    }

    private <T> T encode(ConfigEntry entry, Supplier<T> response) {
        return longTexts.encode(entry.content().length(), response);
    }

    private static Response withHeaders(Response response, ConfigTexts.Served served) {
        ConfigEntry entry = served.entry();
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Config-Type", served.type());
        headers.put("Content-MD5", entry.md5());
        headers.put("Last-Modified", DATE.format(Instant.ofEpochMilli(served.changedMillis())));
        // Stored entries may have any text. Tomcat would drop such a header, and log the key on every read.
        if (entry.encryptedDataKey().chars().allMatch(c -> c <= 0xff)) {
            headers.put("Encrypted-Data-Key", entry.encryptedDataKey());
        }
        if (served.isBeta()) {
            headers.put("isBeta", "true");
        }
        String tag = EntryRow.encodedTag(served);
        if (tag != null) {
            headers.put("tag", tag);
        }
        return response.with(headers);
    }

    private String text(HttpCall call, ConfigEntry entry) {
        return calls.configuration().encryption().text(call.params().get(ConfigParams.KEY), entry);
    }

    private EntryRow row(HttpCall call, ConfigEntry entry) {
        return EntryRow.of(call.params().get(ConfigParams.KEY), entry, text(call, entry));
    }
}
