package io.registry.server.api.config;

import io.registry.api.text.SavedText;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.config.Encryption;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.TwoWrites;
import io.registry.server.syntax.Syntax;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The text of a rollback's first write, which means the same as that of the second, in other bytes.
 *
 * @param draft null if there is no such text
 * @param obstacle why not; else null
 */
record Interim(@Nullable Draft draft, Fault.@Nullable Note obstacle) {

    static final Interim NOT_ASKED = new Interim(
            null, Fault.CANNOT_HEAL_DELETION.note("only a deletion with --heal or heal=always takes values back"));

    private static final Interim ENCRYPTED =
            new Interim(null, Fault.CANNOT_HEAL_ENCRYPTED.note("a client has encrypted the text"));
    private static final Interim OTHER_FORMAT = new Interim(
            null, Fault.CANNOT_HEAL_FORMAT.note("an empty line is harmless only in YAML, properties, JSON and XML"));

    /** The first line of YAML or properties, but not a password, a URL or Base64. */
    private static final Pattern SETTING = Pattern.compile("---|[\\w.-]++:(\\s|$)|[\\w-]++\\.[\\w.-]++\\s*+=[^=]");

    private static final Pattern ASSIGNMENT = Pattern.compile("[\\w-]++\\s*+=[^=]");

    /** Returns the text of an earlier entry with an empty line. */
    static Interim of(Encryption encryption, ConfigKey key, @Nullable ConfigEntry present, ConfigEntry earlier) {
        String text = encryption.readable(key, earlier);
        Draft draft = new Draft(text, earlier.type(), "", null, null, null);
        return text == null ? ENCRYPTED : of(encryption, key, present, draft);
    }

    /** Returns the text of a valid draft with an empty line. */
    static Interim of(Encryption encryption, ConfigKey key, @Nullable ConfigEntry present, Draft draft) {
        if (!draft.encryptedDataKey().isEmpty() || present != null && encryption.readable(key, present) == null) {
            return ENCRYPTED;
        }
        String text = Objects.requireNonNull(draft.text());
        String body = SavedText.stripBom(text);
        Syntax syntax =
                syntax(key, Objects.requireNonNullElse(draft.type(), present == null ? "" : present.type()), body);
        // Nothing may precede the declaration of XML, and at its end YAML can keep an empty line in a value.
        String padded =
                syntax == Syntax.XML ? text + "\n" : text.substring(0, text.length() - body.length()) + "\n" + body;
        if (syntax == null) {
            return OTHER_FORMAT;
        }
        // A write that changes nothing would leave no version for the second one to continue.
        return present != null && padded.equals(encryption.readable(key, present))
                ? of(encryption, key, present, draft.withText(padded, ""))
                : new Interim(draft.withText(padded, ""), null);
    }

    /**
     * Stands for an absent text. Spring replaces the properties of an entry only if the new text has some. The value varies,
     * because a client's last good call may have been for the placeholder of an earlier deletion.
     */
    static Interim placeholder(Encryption encryption, ConfigKey key, ConfigEntry present) {
        String text = encryption.readable(key, present);
        Syntax syntax = text == null ? null : syntax(key, present.type(), SavedText.stripBom(text));
        if (syntax == null) {
            return text == null ? ENCRYPTED : OTHER_FORMAT;
        }
        String format = switch (syntax) {
            case YAML, PROPERTIES -> "%s: %s";
            case JSON -> "{\"%s\": %s}";
            case XML -> "<%s>%s</%1$s>";
        };
        String placeholder = format.formatted(TwoWrites.PLACEHOLDER, present.changedMillis());
        return new Interim(new Draft(placeholder, null, "", null, null, null), null);
    }

    /** If neither type nor name tells the format, the application's settings do. Then the text must look like one. */
    private static @Nullable Syntax syntax(ConfigKey key, String type, String text) {
        int dot = key.dataId().lastIndexOf('.');
        if (namesFormat(type) || dot >= 0 && namesFormat(key.dataId().substring(dot + 1))) {
            return Syntax.of(type, key.dataId());
        }
        String line = text.lines()
                .map(String::strip)
                .filter(each -> !each.isEmpty() && (!each.startsWith("#") || each.startsWith("#!")))
                .findFirst()
                .orElse("");
        if (line.startsWith("<") || line.startsWith("{")) {
            return line.startsWith("<") ? Syntax.XML : Syntax.JSON;
        }
        boolean settings =
                SETTING.matcher(line).lookingAt() || ASSIGNMENT.matcher(line).lookingAt() && text.contains("\n");
        return settings ? Syntax.YAML : null;
    }

    private static boolean namesFormat(String typeOrExtension) {
        String type = ConfigOperator.type(typeOrExtension);
        return type != null && !type.equals(ConfigEdit.PLAIN_TEXT) && !type.equals("unset");
    }
}
