package io.registry.server.testkit;

import java.util.Arrays;

/**
 * The releases and their commits, the oldest first. Two builds call themselves 0.1, and two 1.0.0; they are named "first"
 * and "second".
 */
public enum ReleasedVersion {
    V0_1_FIRST("0.1-first", "f81950e"),
    V0_1_SECOND("0.1-second", "85e8ea5d"),
    V1_0_0_FIRST("1.0.0-first", "dd614fd5"),
    V1_0_0_SECOND("1.0.0-second", "072b05f2"),
    V1_1_0("1.1.0", "245f3095"),
    V1_2_0("1.2.0", "c063da2f"),
    V1_3_0("1.3.0", "44b6c4c2"),
    V1_4_0("1.4.0", "d874b6b7"),
    V1_5_0("1.5.0", "314970d6"),
    V1_6_0("1.6.0", "1e1d9b58"),
    V1_7_0("1.7.0", "b7a2ae3a"),
    V2_0_0("2.0.0", "987c1b36");

    private final String version;
    private final String commit;

    ReleasedVersion(String version, String commit) {
        this.version = version;
        this.commit = commit;
    }

    public static ReleasedVersion latest() {
        return values()[values().length - 1];
    }

    /** Returns the release with a name such as "1.5.0". */
    public static ReleasedVersion of(String version) {
        for (ReleasedVersion each : values()) {
            if (each.version.equals(version)) {
                return each;
            }
        }
        throw new IllegalArgumentException(
                "version: " + version + " (expected: one of " + Arrays.toString(values()) + ")");
    }

    public String commit() {
        return commit;
    }

    public boolean isAtLeast(ReleasedVersion other) {
        return compareTo(other) >= 0;
    }

    @Override
    public String toString() {
        return version;
    }
}
