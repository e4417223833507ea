package io.registry.server.cli.transfer;

import com.google.common.hash.Hashing;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * An item as one side has it. Fingerprints are stored in marks, so the fields and their digest must not change.
 *
 * @param fields the parameters of the call that writes it; only their names are ever shown
 * @param modifiedMillis 0 if unknown
 */
record Values(Map<String, String> fields, String fingerprint, long modifiedMillis) {

    static final Values ABSENT = new Values(Map.of(), "", 0);

    static Values of(@Nullable Map<String, String> fields) {
        return fields == null ? ABSENT : new Values(fields, digest(fields), 0);
    }

    /** That of a password's hash also hides the salt, so no guess can be tested against it. */
    static String digest(Map<String, String> fields) {
        return Hashing.sha256()
                .hashBytes(JsonMapper.shared().writeValueAsBytes(new TreeMap<>(fields)))
                .toString()
                .substring(0, 32);
    }

    boolean isAbsent() {
        return fingerprint.isEmpty();
    }

    boolean isNewerThan(Values other) {
        return modifiedMillis > other.modifiedMillis;
    }

    String differences(Values other) {
        return Stream.concat(fields.keySet().stream(), other.fields.keySet().stream())
                .filter(field -> !Objects.equals(fields.get(field), other.fields.get(field)))
                .distinct()
                .sorted()
                .collect(Collectors.joining(", ", "differs in ", ""));
    }

    @Override
    public String toString() {
        return fingerprint;
    }
}
