package io.registry.proto.json;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Parses the spellings of a boolean that all protocol versions accept. */
public final class TruthWords {

    private TruthWords() {}

    /** Returns the value, ignoring case, or null if the text is not a boolean. */
    public static @Nullable Boolean read(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "1", "yes", "y", "on", "t" -> true;
            case "false", "0", "no", "n", "off", "f" -> false;
            default -> null;
        };
    }
}
