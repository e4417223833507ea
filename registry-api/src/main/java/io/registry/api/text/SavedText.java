package io.registry.api.text;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decodes text files as editors save them: UTF-8 or UTF-16, with or without a byte-order mark. */
public final class SavedText {

    private static final char BOM = '\ufeff';

    private SavedText() {}

    /** Malformed input becomes U+FFFD. Line endings are preserved. */
    public static String of(byte[] content) {
        return stripBom(new String(content, charset(content)));
    }

    /**
     * Decodes a file whose lines hold no free text, such as PEM or a list of addresses. Each line is made {@link
     * TypedText#plain plain} and stripped, and ends with a line feed.
     */
    public static String plain(byte[] content) {
        return TypedText.plain(of(content))
                .lines()
                .map(line -> TypedText.strip(line) + "\n")
                .collect(Collectors.joining());
    }

    /** Removes the byte-order mark from text that somebody else has decoded. */
    public static String stripBom(String text) {
        return text.isEmpty() || text.charAt(0) != BOM ? text : text.substring(1);
    }

    private static Charset charset(byte[] content) {
        Charset utf16 = utf16(content);
        return utf16 == null ? StandardCharsets.UTF_8 : utf16;
    }

    /** Returns whether the content is UTF-16 or starts with the UTF-8 byte-order mark. */
    public static boolean isMarked(byte[] content) {
        return utf16(content) != null
                || (content.length >= 3 && at(content, 0) == 0xEF && at(content, 1) == 0xBB && at(content, 2) == 0xBF);
    }

    /** Detects UTF-16 by the byte-order mark or a zero byte in the first character; null if it has neither. */
    private static @Nullable Charset utf16(byte[] content) {
        if (content.length < 2) {
            return null;
        }
        int first = at(content, 0);
        int second = at(content, 1);
        if ((first == 0xFE && second == 0xFF) || (first == 0 && second != 0)) {
            return StandardCharsets.UTF_16BE;
        }
        return (first == 0xFF && second == 0xFE) || (first != 0 && second == 0) ? StandardCharsets.UTF_16LE : null;
    }

    private static int at(byte[] content, int index) {
        return content[index] & 0xFF;
    }
}
