package io.registry.server.api.config.search;

import io.registry.server.api.config.entries.EntryScan;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.Encryption;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.syntax.CheckQueue;
import io.registry.server.syntax.Masks;
import io.registry.server.syntax.Syntax;
import java.time.Duration;
import java.util.Arrays;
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

    private static final int KEY_CHARS_MAX = 1_000;

    /** How much of two long values is shown before the place that differs. */
    private static final int CONTEXT_CHARS = 60;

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
    Result between(ConfigKey name, ConfigEntry here, ConfigKey otherName, ConfigEntry there, boolean showSecrets) {
        boolean hidden = !showSecrets && (Encryption.isSecret(name, here) || Encryption.isSecret(otherName, there));
        Map<String, String> one = hidden ? null : values(name, here);
        Map<String, String> other = one == null ? null : values(otherName, there);
        if (one == null || other == null) {
            return null;
        }
        Set<String> keys = new TreeSet<>(one.keySet());
        keys.addAll(other.keySet());
        keys.removeIf(key -> Objects.equals(one.get(key), other.get(key)));
        Masks masks = showSecrets ? Masks.NONE : Masks.SCREEN;
        String names = name.dataId() + " " + otherName.dataId();
        Set<String> differing = keys.stream()
                .flatMap(key -> Stream.of(one.get(key), other.get(key)))
                .filter(value -> value != null && value.length() >= SECRET_CHARS_MIN)
                .collect(Collectors.toSet());
        // An alias of YAML gives a secret another key.
        Set<String> secrets = Stream.of(one, other)
                .flatMap(values -> values.keySet().stream()
                        .filter(key -> differing.contains(values.get(key))
                                && masked(masks, "", values, key).equals(Masks.MASK))
                        .map(values::get))
                .collect(Collectors.toSet());
        boolean properties = Syntax.of(here.type(), name.dataId()) == Syntax.PROPERTIES
                || Syntax.of(there.type(), otherName.dataId()) == Syntax.PROPERTIES;
        List<Difference> listed = keys.stream()
                .limit(EntryScan.ROWS_PER_TEXT_MAX)
                .map(key -> {
                    // In properties, any stray line is a key, also one of a pasted private key.
                    boolean stray = properties && !key.contains(".") && isBare(one.get(key)) && isBare(other.get(key));
                    return difference(
                            stray && !showSecrets ? Masks.MASK : masks.content("", key),
                            shown(masks, names, one, key, secrets),
                            shown(masks, names, other, key, secrets));
                })
                .toList();
        return new Result(listed, keys.size() - listed.size());
    }

    private @Nullable Map<String, String> values(ConfigKey name, ConfigEntry entry) {
        Syntax syntax = Syntax.of(entry.type(), name.dataId());
        String text = encryption.readable(name, entry);
        return syntax == null || text == null ? null : parsing.values(syntax, text);
    }

    private static boolean isBare(@Nullable String value) {
        return value == null || value.isEmpty() || value.equals("=");
    }

    /** Of long values, this keeps the first place that differs. */
    private static Difference difference(String key, @Nullable String here, @Nullable String there) {
        int start = here != null && there != null && Math.max(here.length(), there.length()) > TextSearch.LINE_CHARS_MAX
                ? Math.max(0, Arrays.mismatch(here.toCharArray(), there.toCharArray()) - CONTEXT_CHARS)
                : 0;
        return new Difference(
                UntrustedText.truncate(key, KEY_CHARS_MAX),
                here == null ? null : TextSearch.excerpt(here, start),
                there == null ? null : TextSearch.excerpt(there, start));
    }

    private static @Nullable String shown(
            Masks masks, String names, Map<String, String> values, String key, Set<String> secrets) {
        String value = values.get(key);
        return value == null ? null : secrets.contains(value) ? Masks.MASK : masked(masks, names, values, key);
    }

    private static String masked(Masks masks, String names, Map<String, String> values, String key) {
        // In a pair of name and value, the name says whether the value is a secret.
        String label = key.endsWith("value") ? values.get(key.replaceFirst("value$", "name")) + " " + key : key;
        return masks.value(names, label, Objects.requireNonNull(values.get(key)));
    }
}
