package io.registry.server.core.config;

import com.google.common.hash.Hashing;
import io.registry.api.check.Names;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.persistent.PersistentStore;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Validates what a publication submits. Thread-safe. */
record Drafts(PersistentStore store, int textBytesMax) {

    private static final Set<String> TYPES =
            Set.of(ConfigEdit.PLAIN_TEXT, "json", "xml", "yaml", "properties", "html", "toml", "unset");
    private static final Map<String, String> EXTENSIONS =
            Map.of("yml", "yaml", "htm", "html", "txt", ConfigEdit.PLAIN_TEXT);
    static final int ADDITION_MAX = 1_024;
    private static final int TAGS_MAX = 32;
    private static final int TAG_MAX = 128;

    /** Leaves room for blank and repeated tags, which are dropped. */
    private static final int SENT_TAGS_MAX = 8 * TAGS_MAX;

    /** A text must fit into the 10 MB message that a gRPC client accepts, or that client would query it without pause. */
    private static final int JSON_BYTES_MAX = (10 << 20) - (8 << 10);

    static @Nullable String type(String nameOrExtension) {
        String name = nameOrExtension.strip().toLowerCase(Locale.ROOT);
        return TYPES.contains(name) ? name : EXTENSIONS.get(name);
    }

    ConfigEdit edit(Draft draft, String defaultApplication) {
        String text = draft.text();
        if (text == null || text.isBlank()) {
            throw Fault.EMPTY_TEXT.refusal(
                    "content is blank ", text != null && text.length() > ADDITION_MAX ? "..." : text, "some text");
        }
        if (!Names.isText(text)) {
            throw Fault.BAD_TEXT.refusal("content", "half a surrogate pair", "text");
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        checkSize(bytes);
        String type = draft.type();
        String application = draft.application();
        return new ConfigEdit(
                text,
                md5(bytes),
                type == null || type.isBlank() ? null : Objects.requireNonNullElse(type(type), ConfigEdit.PLAIN_TEXT),
                dataKey(draft.encryptedDataKey()),
                application == null ? null : UntrustedText.sanitize(application),
                UntrustedText.sanitize(defaultApplication),
                description(draft.description()),
                tags(draft.tags()));
    }

    boolean isTooLarge(Draft draft) {
        String text = draft.text();
        return text != null
                && 3L * text.length() > textBytesMax
                && text.getBytes(StandardCharsets.UTF_8).length > textBytesMax;
    }

    private void checkSize(byte[] text) {
        if (text.length > textBytesMax) {
            throw Fault.TEXT_TOO_LARGE.refusal(
                    "content", text.length + " bytes", "at most " + textBytesMax, text.length, textBytesMax);
        }
        // An escape has at most six bytes.
        long json = 6L * text.length > JSON_BYTES_MAX ? jsonBytes(text) : 0;
        if (json > JSON_BYTES_MAX) {
            throw Fault.TEXT_TOO_LARGE.refusal(
                    "content",
                    json + " bytes as a JSON string",
                    "at most " + JSON_BYTES_MAX + ", which gRPC clients can receive",
                    json,
                    JSON_BYTES_MAX);
        }
    }

    private static long jsonBytes(byte[] text) {
        long bytes = 0;
        for (byte each : text) {
            bytes += switch (each) {
                case '"', '\\', '\n', '\r', '\t' -> 2;
                default -> each >= 0 && each < ' ' ? 6 : 1;
            };
        }
        return bytes;
    }

    private String dataKey(String key) {
        // It is sent as a header. Edits and imports bring back the keys that were stored before this rule.
        if (!bounded("encryptedDataKey", key, ADDITION_MAX).chars().allMatch(c -> c >= ' ' && c <= '~')
                && store.state().configuration().values().stream()
                        .noneMatch(entry -> entry.encryptedDataKey().equals(key))) {
            throw Fault.badParameter("encryptedDataKey", "other characters", "printable ASCII, as in Base64");
        }
        return key;
    }

    static String message(String message) {
        return bounded("message", message, ADDITION_MAX);
    }

    static @Nullable String description(@Nullable String description) {
        return description == null ? null : bounded("desc", description, ADDITION_MAX);
    }

    static List<String> splitTags(String list) {
        String[] sent = list.split(",", SENT_TAGS_MAX + 1);
        if (sent.length > SENT_TAGS_MAX) {
            throw Fault.TOO_MANY_TAGS.refusal(
                    "config_tags", "more than " + SENT_TAGS_MAX + " tags", "at most " + TAGS_MAX, TAGS_MAX);
        }
        return Arrays.stream(sent)
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .distinct()
                .toList();
    }

    static @Nullable List<String> tags(@Nullable List<String> tags) {
        if (tags == null) {
            return null;
        }
        List<String> distinct = tags.stream().distinct().toList();
        if (distinct.size() > TAGS_MAX) {
            throw Fault.TOO_MANY_TAGS.refusal(
                    "config_tags", distinct.size() + " tags", "at most " + TAGS_MAX, TAGS_MAX);
        }
        for (String tag : distinct) {
            if (bounded("config_tags", tag, TAG_MAX).isBlank() || tag.contains(",")) {
                throw Fault.badParameter(
                        "config_tags",
                        "'" + UntrustedText.sanitize(tag) + "'",
                        "a tag that is not blank and has no comma");
            }
        }
        return distinct;
    }

    private static String bounded(String name, String value, int max) {
        if (value.length() > max) {
            throw Fault.TOO_LONG.refusal(name, value.length() + " characters", "at most " + max, name, max);
        }
        return value;
    }

    @SuppressWarnings("deprecation") // The protocol prescribes MD5.
    static String md5(byte[] text) {
        return Hashing.md5().hashBytes(text).toString();
    }
}
