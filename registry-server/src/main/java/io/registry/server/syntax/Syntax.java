package io.registry.server.syntax;

import io.registry.api.error.RegistryException;
import io.registry.api.text.SavedText;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.Fault;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The formats that can be checked. A parser is loaded when it is first used. */
public enum Syntax {
    YAML,
    JSON,
    PROPERTIES,
    XML;

    /**
     * Returns the format of an entry, or null if it cannot be checked. Clients that name no type store plain text, so
     * then the extension of the data id decides.
     */
    public static @Nullable Syntax of(String type, String dataId) {
        String format = ConfigOperator.type(type);
        if (format == null || format.equals("text") || format.equals("unset")) {
            int dot = dataId.lastIndexOf('.');
            format = dot < 0 ? null : ConfigOperator.type(dataId.substring(dot + 1));
        }
        for (Syntax syntax : values()) {
            if (syntax.type().equals(format)) {
                return syntax;
            }
        }
        return null;
    }

    /** Returns the name that entries have as their type. */
    public String type() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Checks a text. This can take seconds.
     *
     * @throws RegistryException {@code OVER_LIMIT} if it takes too long
     */
    public SyntaxReport check(String text, LongSupplier nanos) {
        String body = SavedText.stripBom(text);
        Deadline deadline = new Deadline(nanos);
        Slips slips = new Slips(body);
        SyntaxError error = switch (this) {
            case YAML -> YamlSyntax.check(body, deadline, slips);
            case JSON -> JsonSyntax.check(body, deadline);
            case PROPERTIES -> PropertiesSyntax.check(body, deadline, slips);
            case XML -> XmlSyntax.check(body, deadline);
        };
        if (error != null && followsSecret(body, error)) {
            // No message quotes a value, but some name the character at which the parser has stumbled.
            error = new SyntaxError(
                    error.line(),
                    error.column(),
                    "malformed at or after a secret, which may need quotes or escapes",
                    Fault.NEAR_SECRET.with());
        }
        return new SyntaxReport(error, error == null ? slips.warnings() : List.of());
    }

    private static boolean followsSecret(String text, SyntaxError error) {
        String masked = Masks.SCREEN.content("", text);
        String line = masked.lines().skip(error.line() - 1L).findFirst().orElse("");
        return line.contains(Masks.MASK) && line.indexOf(Masks.MASK) <= error.column();
    }
}
