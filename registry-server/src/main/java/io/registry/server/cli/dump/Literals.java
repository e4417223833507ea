package io.registry.server.cli.dump;

import io.registry.server.cli.dump.Tokens.Kind;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the values of a statement. */
record Literals(Tokens tokens) {

    private static final Set<String> INTRODUCERS = Set.of("n", "_utf8", "_utf8mb3", "_utf8mb4", "_binary");

    /** Reads a literal as text, and {@code NULL} as the empty text. Returns null if something else comes. */
    @Nullable
    String read() throws IOException {
        if (INTRODUCERS.contains(tokens.word())) {
            tokens.advance();
        }
        String value;
        if (tokens.kind() == Kind.STRING) {
            value = tokens.value();
        } else if (tokens.take("x")) {
            value = tokens.kind() == Kind.STRING ? unhex(tokens.value()) : null;
        } else if (tokens.word().startsWith("0x")) {
            value = unhex(tokens.value().substring(2));
        } else {
            value = tokens.is("null") ? "" : tokens.word().matches("0|[1-9]\\d{0,19}") ? tokens.word() : null;
        }
        if (value != null) {
            tokens.advance();
        }
        return value;
    }

    private @Nullable String unhex(String digits) throws IOException {
        return digits.length() % 2 == 0 && digits.chars().allMatch(HexFormat::isHexDigit)
                ? tokens.utf8(HexFormat.of().parseHex(digits))
                : null;
    }

    /** Returns whether the item of a list ends here. */
    boolean atEnd() {
        return tokens.is(",") || tokens.is(")") || tokens.kind() == Kind.DELIMITER;
    }

    /** Passes over the rest of an item, such as {@code NOW()}. */
    void skip() throws IOException {
        for (long depth = 0; depth > 0 || !atEnd(); tokens.advance()) {
            if (tokens.kind() == Kind.DELIMITER || tokens.kind() == Kind.END_OF_FILE) {
                throw tokens.unexpected("')'");
            }
            depth += tokens.is("(") ? 1 : tokens.is(")") ? -1 : 0;
        }
    }
}
