package io.registry.server.core.push;

import io.registry.api.check.Names;
import io.registry.api.select.NamePattern;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;

/**
 * A pattern of services or configuration entries: {@code namespace>>group>>name}. The namespace must match exactly. In group and name, a leading or
 * trailing {@code *} is a wildcard, and any other {@code *} is literal.
 *
 * @param text the pattern as the client sent it
 */
public record FuzzyPattern(String text, String namespace, String group, String name) {

    static final String ANYTHING = "*";

    private static final String SEPARATOR = ">>";

    /** The longest pattern, in UTF-16 units: the longest namespace, group and name together with their separators. */
    private static final int LENGTH_MAX = 768;

    public static FuzzyPattern parse(String text) {
        // A service name may contain the separator; namespaces and groups cannot.
        String[] parts = text.length() > LENGTH_MAX || !Names.isText(text) ? new String[0] : text.split(SEPARATOR, 3);
        if (parts.length != 3 || parts[0].isEmpty() || parts[1].isEmpty() || parts[2].isEmpty()) {
            String shown = text.length() > LENGTH_MAX ? UntrustedText.truncate(text, 64) : text;
            throw Fault.BAD_PARAMETER.error(
                    "groupKeyPattern: " + shown + " (expected: namespace>>group>>service, at most " + LENGTH_MAX
                            + " characters)",
                    "groupKeyPattern");
        }
        return new FuzzyPattern(text, parts[0], parts[1], parts[2]);
    }

    /** Formats a name in pattern syntax. */
    static String text(FuzzyCatalog.Name item) {
        return item.namespace() + SEPARATOR + item.group() + SEPARATOR + item.name();
    }

    /** Returns the common prefix of all matches. */
    String start() {
        return start(text);
    }

    /** Returns the text before the first asterisk. */
    static String start(String pattern) {
        int star = pattern.indexOf(ANYTHING);
        return star < 0 ? pattern : pattern.substring(0, star);
    }

    boolean matches(FuzzyCatalog.Name item) {
        return namespace.equals(item.namespace())
                && new NamePattern(group).matches(item.group())
                && new NamePattern(name).matches(item.name());
    }
}
