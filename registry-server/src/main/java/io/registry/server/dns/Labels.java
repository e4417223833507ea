package io.registry.server.dns;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Folds the name of a service, group, namespace or cluster into one DNS label. */
final class Labels {

    private static final int LENGTH_MAX = 63;
    private static final int HASH_BYTES = 4;
    private static final int PREFIX_MAX = LENGTH_MAX - 1 - 2 * HASH_BYTES;

    private Labels() {}

    static boolean isLabel(String name) {
        return fold(name).equals(name);
    }

    /** Returns 1 to 63 of {@code a-z}, {@code 0-9} and inner hyphens. A label folds to itself. */
    static String fold(String name) {
        StringBuilder label = new StringBuilder(name.length());
        int end = 0;
        for (int i = 0; i < name.length(); i = name.offsetByCodePoints(i, 1)) {
            char c = name.charAt(i);
            if (c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c >= 'A' && c <= 'Z') {
                end = label.append(Character.toLowerCase(c)).length();
            } else if (end > 0) {
                label.append('-');
            }
        }
        if (end > 0 && end <= LENGTH_MAX) {
            return label.substring(0, end);
        }
        byte[] hash = Hashing.sha256().hashString(name, StandardCharsets.UTF_8).asBytes();
        return (end == 0 ? "x" : label.substring(0, PREFIX_MAX)) + "-"
                + HexFormat.of().formatHex(hash, 0, HASH_BYTES);
    }
}
