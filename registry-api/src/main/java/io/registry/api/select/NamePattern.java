package io.registry.api.select;

/**
 * A name pattern. {@code *} is a wildcard at the start, at the end, at both, or alone. A pattern with {@code *}
 * anywhere else matches nothing.
 */
public record NamePattern(String text) {

    private static final String ANYTHING = "*";

    /** Returns whether a name matches. */
    public boolean matches(String name) {
        if (text.equals(ANYTHING)) {
            return true;
        }
        boolean anyStart = text.startsWith(ANYTHING);
        boolean anyEnd = text.length() > 1 && text.endsWith(ANYTHING);
        String core = text.substring(anyStart ? 1 : 0, text.length() - (anyEnd ? 1 : 0));
        if (core.contains(ANYTHING)) {
            return false;
        }
        if (anyStart) {
            return anyEnd ? name.contains(core) : name.endsWith(core);
        }
        return anyEnd ? name.startsWith(core) : name.equals(core);
    }
}
