package io.registry.server.auth;

import io.registry.api.text.SavedText;
import io.registry.api.text.TypedText;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** How a password is read that an operator gives as a setting or to a command, where nobody sees what arrives. */
public final class NewPasswords {

    private static final int LENGTH_MIN = 8;

    private NewPasswords() {}

    /** Other white space than that of ASCII is part of a password. */
    public static String trimmed(String text) {
        return SavedText.stripBom(text).trim();
    }

    /** Returns the rule of length or form that a password breaks. {@link KnownSecrets} tells whether it is a secret. */
    public static Optional<String> brokenRule(String password) {
        if (password.length() < LENGTH_MIN) {
            return Optional.of("at least " + LENGTH_MIN + " characters");
        }
        if (password.getBytes(StandardCharsets.UTF_8).length > Passwords.BYTES_MAX) {
            return Optional.of("at most " + Passwords.BYTES_MAX + " bytes");
        }
        return ApiTokens.hasForm(password) ? Optional.of("a password, not an API token") : Optional.empty();
    }

    /** Returns whether a trimmed password begins or ends with a character that its owner may not see. */
    public static boolean hasInvisibleEnd(String password) {
        return !password.equals(TypedText.strip(password));
    }

    /** Returns whether a password has quotes around it or a comment after it, which may not be meant as its part. */
    public static boolean hasQuotes(String password) {
        return !TypedText.unquoted(password).equals(TypedText.strip(password));
    }
}
