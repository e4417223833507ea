package io.registry.server.auth;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes texts that are no secret, because others can know them. */
public final class KnownSecrets {

    public static final String PLACEHOLDER_FINDING =
            "has the text of a placeholder or of a shell command, which others can guess";

    /** As Spring and Kubernetes leave them, or a command that no shell has run. */
    private static final String IN_BRACKETS =
            "(\\$\\{[\\w.-]+(:[^}]*)?}|\\$\\(([A-Za-z_]\\w+|([a-z/][\\w./-]* |< ?[\\w./])[^)]+)\\))";

    /** A program and the start of its arguments. Generated passwords have no space. */
    private static final String COMMAND = " ?([a-z./][\\w./-]+|<) ";

    /**
     * Brackets and backticks next to a letter or digit may be part of a generated password, unless they hold a command
     * with arguments, or what looks like the name of a variable or property. So may a word after a dollar, as systemd
     * leaves it, unless it looks like such a name. Windows's cmd leaves the percent signs, and a template that was
     * only copied its double braces.
     */
    private static final Pattern PLACEHOLDER = Pattern.compile(String.join(
            "|",
            "(?<!\\p{Alnum})(" + IN_BRACKETS + "|`([a-z./][a-z./_-]{3,}|<[\\w./-]{2,})`)(?!\\p{Alnum})",
            "(?=\\$.([A-Z][A-Z0-9_]{2,}|[a-z]{2,}[._-][a-z._-]{2,})[:})])" + IN_BRACKETS,
            "\\$\\(" + COMMAND + "[^)]+\\)|`" + COMMAND + "[^`]+`",
            "\\{\\{-? *\\.?[A-Za-z_][\\w.-]+[^{}]*}}",
            "^[\"']?(\\$([A-Z]+_[A-Z0-9_]+|[a-z]+_[a-z_]+|[A-Z]*(PASSWORD|SECRET|TOKEN))"
                    + "|%([A-Z][A-Z0-9_]+|[a-z_]{2,})%)[\"']?$"));

    /** From the defaults and examples of Nacos. Each is whole groups of three bytes, so its Base64 is a prefix too. */
    private static final List<String> PUBLISHED = Stream.of(
                    "SecretKey012345678", "ThisIsMyCustomSecretKey0123456", "ThisIsCustomSecretKey0InItsVerySa")
            .flatMap(start ->
                    Stream.of(start, Base64.getEncoder().encodeToString(start.getBytes(StandardCharsets.US_ASCII))))
            .toList();

    private KnownSecrets() {}

    /** Says why others can know a text, without showing it; empty if they cannot. */
    public static Optional<String> finding(String text) {
        if (hasPlaceholder(text)) {
            return Optional.of(PLACEHOLDER_FINDING);
        }
        return hasPublishedKey(text) ? Optional.of("has a key that Nacos has published") : Optional.empty();
    }

    public static boolean hasPlaceholder(String text) {
        return PLACEHOLDER.matcher(text).find();
    }

    public static boolean hasPublishedKey(String text) {
        return PUBLISHED.stream().anyMatch(text::contains);
    }
}
