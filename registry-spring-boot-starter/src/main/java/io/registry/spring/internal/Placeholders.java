package io.registry.spring.internal;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * Resolves placeholders within one budget for all texts. Spring has no limit, so a few values that each name the next
 * one twice would fill the heap or never end.
 *
 * <p><b>Threading</b>: one thread.
 */
public final class Placeholders {

    private static final int LOOKUPS_MAX = 100_000;
    private static final int CHARACTERS_MAX = 10_000_000;
    private static final int NESTING_MAX = 32;

    private static final PropertyPlaceholderHelper SPRING = new PropertyPlaceholderHelper("${", "}", ":", '\\', true);

    /** Its message quotes no value. */
    public static final class LimitException extends RuntimeException {
        private LimitException(String key) {
            super(
                    "placeholders that expand too far at %s (expected: at most %s with %s characters in all, nested %s deep)"
                            .formatted(key, LOOKUPS_MAX, CHARACTERS_MAX, NESTING_MAX));
        }
    }

    private final Function<String, @Nullable String> values;
    private int lookups;
    private long characters;

    Placeholders(Function<String, @Nullable String> values) {
        this.values = values;
    }

    /** Leaves unknown placeholders as they are. Throws {@link LimitException}, which names the key. */
    public String resolve(String key, String text) {
        checkNesting(key, text);
        try {
            return SPRING.replacePlaceholders(text, name -> lookUp(key, name));
        } catch (IllegalArgumentException circular) {
            // Spring reports it to whoever reads the value.
            return text;
        } catch (StackOverflowError longChain) {
            throw new LimitException(key);
        }
    }

    private @Nullable String lookUp(String key, String name) {
        String value = values.apply(name);
        if (value != null) {
            characters += value.length();
            checkNesting(key, value);
        }
        if (++lookups > LOOKUPS_MAX || characters > CHARACTERS_MAX) {
            throw new LimitException(key);
        }
        return value;
    }

    /** Spring's parser scans and copies the text again for each open placeholder, before any lookup. */
    private static void checkNesting(String key, String text) {
        int depth = 0;
        for (int at = text.indexOf("${"); at >= 0 && at < text.length(); at++) {
            if (text.charAt(at) == '{' && (depth > 0 || text.charAt(at - 1) == '$')) {
                depth++;
            } else if (text.charAt(at) == '}' && depth > 0) {
                depth--;
            }
            if (depth > NESTING_MAX) {
                throw new LimitException(key);
            }
        }
    }
}
