package io.registry.api.text;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name that a line of properties appears to set, where its key is another because of a character beyond ASCII.
 *
 * @param character the code point that hides the name
 */
public record HiddenName(String name, int character) {

    private static final Pattern NAME = Pattern.compile("\\P{Graph}*([\\w.-]+)");

    /** Returns nothing for a key of ASCII, and for a comment. */
    public static Optional<HiddenName> in(String key, String value) {
        String typed = TypedText.asUtf8(key);
        int[] strange =
                typed.codePoints().filter(c -> c < ' ' || c > '~').sorted().toArray();
        if (strange.length == 0) {
            return Optional.empty();
        }
        // An ordinary space within the indentation ends the key, and puts the name into the value.
        boolean indented = TypedText.strip(typed).isEmpty() || value.contains("=");
        String line = indented ? typed + " " + value : typed;
        Matcher name = NAME.matcher(TypedText.plain(line).replaceAll("[\\x00\\p{Cf}]", ""));
        return name.lookingAt() ? Optional.of(new HiddenName(name.group(1), strange[0])) : Optional.empty();
    }

    /** Says what is wrong, without the line, which may hold a password. */
    public String cause() {
        return character == 0
                ? "UTF-16 that was read as another encoding"
                : "the character U+%04X in or around the name".formatted(character);
    }
}
