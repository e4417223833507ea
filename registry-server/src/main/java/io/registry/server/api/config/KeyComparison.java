package io.registry.server.api.config;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.Encryption;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.syntax.CheckQueue;
import io.registry.server.syntax.Secrets;
import io.registry.server.syntax.Syntax;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells in which keys the texts of two entries differ. Comments, order and layout do not count. */
final class KeyComparison {

    private static final int SHOWN_CHARS_MAX = 1_000;

    /** A shorter value, such as {@code false}, equals a secret by chance. */
    private static final int SECRET_CHARS_MIN = 6;

    private static final int CALLS_MAX = 8;
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    /** A side that lacks the key is left out. */
    record Difference(
            String key, @Nullable String here, @Nullable String there) {}

    /** {@code omitted} counts the differences beyond {@code keys}. */
    record Result(List<Difference> keys, int omitted) {}

    private final Encryption encryption;
    private final CheckQueue parsing;

    KeyComparison(Encryption encryption, LongSupplier nanos) {
        this.encryption = encryption;
        this.parsing = new CheckQueue(nanos, CALLS_MAX, WAIT_MAX);
    }

    /** Returns null unless both can be read by key. The keys of an encrypted text are secrets too. */
    @Nullable
    Result between(ConfigKey name, ConfigEntry here, ConfigEntry there, boolean showSecrets) {
        boolean hidden = !showSecrets && (Encryption.isSecret(name, here) || Encryption.isSecret(name, there));
        Map<String, String> one = hidden ? null : values(name, here);
        Map<String, String> other = one == null ? null : values(name, there);
        if (one == null || other == null) {
            return null;
        }
        Set<String> keys = new TreeSet<>(one.keySet());
        keys.addAll(other.keySet());
        keys.removeIf(key -> Objects.equals(one.get(key), other.get(key)));
        // An alias of YAML gives a secret another key.
        Set<String> secrets = Stream.of(one, other)
                .flatMap(values -> values.keySet().stream()
                        .filter(key -> masked(values, key).equals(Secrets.MASK))
                        .map(values::get))
                .filter(value -> value.length() >= SECRET_CHARS_MIN)
                .collect(Collectors.toSet());
        List<Difference> listed = keys.stream()
                .limit(EntryScan.ROWS_PER_TEXT_MAX)
                .map(key -> new Difference(
                        UntrustedText.truncate(showSecrets ? key : Secrets.mask(key), SHOWN_CHARS_MAX),
                        shown(one, key, secrets, showSecrets),
                        shown(other, key, secrets, showSecrets)))
                .toList();
        return new Result(listed, keys.size() - listed.size());
    }

    private @Nullable Map<String, String> values(ConfigKey name, ConfigEntry entry) {
        Syntax syntax = Syntax.of(entry.type(), name.dataId());
        String text = encryption.readable(name, entry);
        return syntax == null || text == null ? null : parsing.values(syntax, text);
    }

    private static @Nullable String shown(
            Map<String, String> values, String key, Set<String> secrets, boolean showSecrets) {
        String value = values.get(key);
        return value == null
                ? null
                : UntrustedText.truncate(
                        showSecrets ? value : secrets.contains(value) ? Secrets.MASK : masked(values, key),
                        SHOWN_CHARS_MAX);
    }

    private static String masked(Map<String, String> values, String key) {
        // In a pair of name and value, the name says whether the value is a secret.
        String label = key.endsWith("value") ? values.get(key.replaceFirst("value$", "name")) + " " + key : key;
        return Secrets.mask(label, Objects.requireNonNull(values.get(key)));
    }
}
