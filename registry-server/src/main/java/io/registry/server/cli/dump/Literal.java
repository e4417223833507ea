package io.registry.server.cli.dump;

import io.registry.server.cli.dump.Tokens.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Reads a plain value. Desktop tools write the texts of Nacos in hexadecimal, since they have a binary collation. */
final class Literal {

    private Literal() {}

    /** Reads a literal as text, and {@code NULL} as the empty text. Returns null if something else comes. */
    static @Nullable String read(Tokens tokens) throws IOException {
        tokens.take("n", "_utf8", "_utf8mb3", "_utf8mb4", "_binary");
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
            if (!StandardCharsets.UTF_8.newEncoder().canEncode(value)) {
                throw tokens.refusal("a text in another encoding, such as GBK", "a file in UTF-8 or UTF-16");
            }
            tokens.advance();
        }
        return value;
    }

    private static @Nullable String unhex(String digits) throws IOException {
        if (digits.length() % 2 != 0 || !digits.chars().allMatch(HexFormat::isHexDigit)) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(digits));
        return Tokens.decoder(StandardCharsets.UTF_8).decode(bytes).toString();
    }
}
