package io.registry.server.core.config;

import io.registry.api.text.SavedText;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Derives the content that a {@linkplain ForcedRefreshes forced refresh} serves: the same meaning in other bytes. Thread-safe. */
record InterimContent(Encryption encryption) {

    private static final String PLACEHOLDER = "registry-rollback";
    private static final Set<String> FORMATS = Set.of("yaml", "properties", "json", "xml");

    /** The first line of YAML or properties, but not a password, a URL or Base64. */
    private static final Pattern SETTING = Pattern.compile("---|[\\w.-]++:(\\s|$)|[\\w-]++\\.[\\w.-]++\\s*+=[^=]");

    private static final Pattern ASSIGNMENT = Pattern.compile("[\\w-]++\\s*+=[^=]");

    /** Returns why an entry has no interim content; null if it has one. */
    Fault.@Nullable Note obstacle(ConfigKey key, ConfigEntry entry) {
        String content = encryption.readable(key, entry);
        if (content == null) {
            return Fault.CANNOT_HEAL_ENCRYPTED.note("a client has encrypted the content");
        }
        return FORMATS.contains(format(key, entry.type(), content))
                ? null
                : Fault.CANNOT_HEAL_FORMAT.note("an empty line is harmless only in YAML, properties, JSON and XML");
    }

    /**
     * Returns an entry with an empty line, or the placeholder for a deleted one; null if there is an obstacle.
     *
     * @param type the one with which clients get the entry
     */
    @Nullable
    ConfigEntry of(ConfigKey key, ConfigEntry entry, String type, boolean deleted) {
        String content = encryption.readable(key, entry);
        String format = content == null ? "" : format(key, type, content);
        if (content == null || !FORMATS.contains(format)) {
            return null;
        }
        return encryption.withContent(entry, deleted ? placeholder(format, entry) : padded(format, content));
    }

    /** Nothing may precede the declaration of XML, and at its end YAML can keep an empty line in a value. */
    private static String padded(String format, String content) {
        String body = SavedText.stripBom(content);
        return format.equals("xml")
                ? content + "\n"
                : content.substring(0, content.length() - body.length()) + "\n" + body;
    }

    /**
     * Spring replaces the properties of an entry only if the new content has some. The value varies, because a client's
     * last good call may have been for the placeholder of an earlier deletion.
     */
    private static String placeholder(String format, ConfigEntry deleted) {
        long value = deleted.changedMillis();
        return switch (format) {
            case "json" -> "{\"" + PLACEHOLDER + "\": " + value + "}";
            case "xml" -> "<" + PLACEHOLDER + ">" + value + "</" + PLACEHOLDER + ">";
            default -> PLACEHOLDER + ": " + value;
        };
    }

    /** If neither type nor name tells the format, the application's settings do. Then the content must look like one. */
    private static String format(ConfigKey key, String type, String content) {
        int dot = key.dataId().lastIndexOf('.');
        for (String name : new String[] {type, dot < 0 ? "" : key.dataId().substring(dot + 1)}) {
            String format = Drafts.type(name);
            if (format != null && !format.equals(ConfigEdit.PLAIN_TEXT) && !format.equals("unset")) {
                return format;
            }
        }
        String line = SavedText.stripBom(content)
                .lines()
                .map(String::strip)
                .filter(each -> !each.isEmpty() && (!each.startsWith("#") || each.startsWith("#!")))
                .findFirst()
                .orElse("");
        if (line.startsWith("<") || line.startsWith("{") || line.equals("[") || line.startsWith("[{")) {
            return line.startsWith("<") ? "xml" : "json";
        }
        boolean settings =
                SETTING.matcher(line).lookingAt() || ASSIGNMENT.matcher(line).lookingAt() && content.contains("\n");
        return settings ? "yaml" : ConfigEdit.PLAIN_TEXT;
    }
}
