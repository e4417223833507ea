package io.registry.server.settings;

import io.registry.api.text.SavedText;
import io.registry.server.codec.UntrustedText;
import java.nio.charset.Charset;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Tells what 1.7.0 made of a value. It read config trees in the locale's encoding, and in properties without a
 * byte-order mark it could read paths, the cluster's name and its secrets as ISO-8859-1. Such a text is never used: it
 * only decides whether a setting is refused, because that would now mean other data. This goes in 2.1.0.
 */
final class EarlierReading {

    private static final int SHOWN_MAX = 2_000;

    /** The value of any other name may be a secret. */
    private static final Pattern SHOWN =
            Pattern.compile("(?i)registry\\.(cluster\\.name|.*(dir|directory|file|certificate)|tls\\.private-key)");

    /** The values of a file, with the source that Spring's own loader makes of it. */
    @SuppressWarnings("serial")
    static final class Values extends LinkedHashMap<String, Object> {

        private final PropertySource<?> earlier;

        Values(Map<String, Object> values, PropertySource<?> earlier) {
            super(values);
            this.earlier = earlier;
        }
    }

    private EarlierReading() {}

    /** Returns the value of a property of a source, with its placeholders resolved. */
    static String of(ConfigurableEnvironment environment, PropertySource<?> source, String name) {
        MutablePropertySources sources = new MutablePropertySources();
        environment.getPropertySources().stream()
                .filter(each -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(each))
                .forEach(each -> sources.addLast(earlier(each)));
        ConfigurableEnvironment earlier = new AbstractEnvironment(sources) {};
        ConfigurationPropertySources.attach(earlier);
        return Settings.resolve(earlier, Objects.toString(earlier(source).getProperty(name)), name, source.getName());
    }

    static PropertySource<?> earlier(PropertySource<?> source) {
        return source.getSource() instanceof Values values ? values.earlier : source;
    }

    /** Refuses a file that 1.7.0 decoded to another text without noticing, or whose placeholders it did not resolve. */
    static void checkFileOfTree(String name, byte[] content) {
        String earlier = new String(content, Charset.defaultCharset());
        String text = SavedText.of(content);
        if (name.startsWith("registry.") && earlier.contains("$\0{")) {
            throw new StartupException(
                    name + ": a placeholder in UTF-16 (expected: a file in UTF-8, with \\${ where that is only text)");
        }
        if (!SavedText.isMarked(content) && !earlier.equals(text) && !(earlier + text).contains("\ufffd")) {
            throw new StartupException(name + ": 1.7.0 read its file in another encoding (expected: "
                    + advice(name, earlier.strip()) + "; for a new value, a byte-order mark)");
        }
    }

    /** Says what to write for a text of 1.7.0. For a secret, it only says how. */
    static String advice(String name, String text) {
        if (SHOWN.matcher(name).matches()
                && !Settings.mayBeSecret(name)
                && SecretText.masked(text).equals(text)) {
            String escaped = text.chars()
                    .mapToObj(c -> c < ' ' || c > '~' || c == '\\' ? "\\u%04x".formatted(c) : Character.toString(c))
                    .collect(Collectors.joining());
            return "the value of 1.7.0, in properties as " + UntrustedText.truncate(escaped, SHOWN_MAX);
        }
        return "the value of 1.7.0, in properties with "
                + (text.chars().allMatch(c -> c > 0 && c <= 0xFF)
                        ? "\\u00XX for each of its bytes XX beyond ASCII"
                        : "\\u escapes for what its bytes are in " + Charset.defaultCharset()
                                + ", and \\ufffd for a byte that is not valid there");
    }
}
