package io.registry.proto.codec;

import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.json.Utf8Json;
import io.registry.proto.payload.Ack;
import io.registry.proto.payload.ConfigRequest.Entry;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes responses to configuration requests. Some clients require every field written here. */
public final class ConfigAnswers {

    /** The message for a missing entry. Some clients match this exact text. */
    public static final String ABSENT = "config data not exist";

    private static final int ABSENT_CODE = 300;

    private ConfigAnswers() {}

    public static OutboundEnvelope query(
            String text, String md5, String type, String encryptedDataKey, long changedMillis) {
        return query(text, md5, type, encryptedDataKey, changedMillis, false, null);
    }

    /** The same for the text of a beta or of a tag. Go's client fails at any {@code tag}, so a null one is left out. */
    public static OutboundEnvelope query(
            String text,
            String md5,
            String type,
            String encryptedDataKey,
            long changedMillis,
            boolean beta,
            @Nullable String tag) {
        Utf8Json json = Bodies.success(text.length() + 256)
                .field("content", text)
                .field("encryptedDataKey", encryptedDataKey)
                .field("contentType", type)
                .field("md5", md5)
                .field("lastModified", changedMillis)
                .field("beta", beta);
        if (tag != null) {
            json.field("tag", URLEncoder.encode(tag, StandardCharsets.UTF_8));
        }
        return OutboundEnvelope.answer("ConfigQueryResponse", Bodies.endAnswer(json, true));
    }

    /** Reports a missing entry, which makes the client delete its cached copy. */
    public static OutboundEnvelope absent() {
        Utf8Json json = Bodies.answer(160, Ack.FAILURE, ABSENT_CODE, ABSENT, null)
                .field("lastModified", 0)
                .field("beta", false);
        return OutboundEnvelope.answer("ConfigQueryResponse", Bodies.endAnswer(json, false));
    }

    /** Reports a successful publish, remove or fuzzy watch. */
    public static OutboundEnvelope done(String answerType) {
        return OutboundEnvelope.answer(answerType, Bodies.endAnswer(Bodies.success(64), true));
    }

    /** Encodes a listen response with the entries that are stale on the client. */
    public static OutboundEnvelope changed(List<Entry> entries) {
        return changed(entries, List.of(), false);
    }

    /**
     * The same, with the entries that the client may not read, and whether a member that may lag has left out others.
     * Nacos has no such fields, and its clients skip them.
     */
    public static OutboundEnvelope changed(List<Entry> entries, List<Entry> denied, boolean undecided) {
        Utf8Json json = Bodies.success(96 + (entries.size() + denied.size()) * 96);
        if (!denied.isEmpty()) {
            entries(json.name("deniedConfigs"), denied);
        }
        if (undecided) {
            json.field("undecided", true);
        }
        entries(json.name("changedConfigs"), entries);
        return OutboundEnvelope.answer("ConfigChangeBatchListenResponse", Bodies.endAnswer(json, true));
    }

    private static void entries(Utf8Json json, List<Entry> entries) {
        json.beginArray();
        for (Entry entry : entries) {
            json.beginObject()
                    .field("group", entry.group())
                    .field("dataId", entry.dataId())
                    .field("tenant", entry.tenant())
                    .endObject();
        }
        json.endArray();
    }

    /** Whether a compare-and-set found another text. Servers tell that from other failures only by the message. */
    public static boolean isConflict(Ack ack) {
        String message = ack.message();
        return !ack.succeeded() && message != null && message.contains("Cas publish fail");
    }
}
