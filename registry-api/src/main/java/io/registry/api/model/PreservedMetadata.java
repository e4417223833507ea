package io.registry.api.model;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Metadata keys that the registry interprets. Keys, units and defaults come from the wire protocol. A duration is
 * ignored unless it consists of 1 to 18 digits.
 */
public final class PreservedMetadata {

    /** Milliseconds between two heartbeats. */
    public static final String HEART_BEAT_INTERVAL = "preserved.heart.beat.interval";

    /** Milliseconds without a heartbeat after which an instance is unhealthy. */
    public static final String HEART_BEAT_TIMEOUT = "preserved.heart.beat.timeout";

    /** Milliseconds without a heartbeat after which an instance is removed. */
    public static final String IP_DELETE_TIMEOUT = "preserved.ip.delete.timeout";

    /** How instance ids are made: {@code simple} or {@code snowflake}. */
    public static final String INSTANCE_ID_GENERATOR = "preserved.instance.id.generator";

    /** {@code true} exempts an instance from heartbeat expiry. */
    public static final String ENABLE_CLIENT_BEAT = "enableClientBeat";

    /**
     * The provider says that the instance is unhealthy, and the value says why. Consumers stop calling it, unless no other
     * instance serves.
     */
    public static final String UNHEALTHY = "preserved.unhealthy";

    /** As {@link #UNHEALTHY}, but the server's check has failed. Only the server sets it. */
    public static final String CHECK_FAILED = "preserved.check.failed";

    /** The most characters in a value of {@link #UNHEALTHY} or {@link #CHECK_FAILED}. */
    public static final int REASON_LENGTH_MAX = 200;

    /** The default of {@link #HEART_BEAT_INTERVAL}. */
    public static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(5);

    /** The default of {@link #HEART_BEAT_TIMEOUT}. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(15);

    /** The default of {@link #IP_DELETE_TIMEOUT}. */
    public static final Duration DEFAULT_DELETE_TIMEOUT = Duration.ofSeconds(30);

    /** The default of {@link #INSTANCE_ID_GENERATOR}. */
    public static final String SIMPLE_GENERATOR = "simple";

    /** The other value of {@link #INSTANCE_ID_GENERATOR}. */
    public static final String SNOWFLAKE_GENERATOR = "snowflake";

    private static final int DIGITS_MAX = 18;

    private PreservedMetadata() {}

    /** Returns the milliseconds between two heartbeats. */
    public static long intervalMillis(Map<String, String> metadata) {
        return millis(metadata, HEART_BEAT_INTERVAL, DEFAULT_INTERVAL);
    }

    /** Returns the milliseconds without a heartbeat after which an instance is unhealthy. */
    public static long timeoutMillis(Map<String, String> metadata) {
        return millis(metadata, HEART_BEAT_TIMEOUT, DEFAULT_TIMEOUT);
    }

    /** Returns the milliseconds without a heartbeat after which an instance is removed. */
    public static long deleteTimeoutMillis(Map<String, String> metadata) {
        return millis(metadata, IP_DELETE_TIMEOUT, DEFAULT_DELETE_TIMEOUT);
    }

    /**
     * Returns the instance with a reason under a key, or without the key if the reason is null. A reason is cut after
     * {@value #REASON_LENGTH_MAX} characters.
     */
    public static Instance withReason(Instance instance, String key, @Nullable String reason) {
        String value = reason;
        if (value != null && value.length() > REASON_LENGTH_MAX) {
            boolean splitsPair = Character.isHighSurrogate(value.charAt(REASON_LENGTH_MAX - 1));
            value = value.substring(0, splitsPair ? REASON_LENGTH_MAX - 1 : REASON_LENGTH_MAX);
        }
        if (Objects.equals(instance.metadata().get(key), value)) {
            return instance;
        }
        Map<String, String> metadata = new LinkedHashMap<>(instance.metadata());
        if (value == null) {
            metadata.remove(key);
        } else {
            metadata.put(key, value);
        }
        return instance.with(instance.weight(), instance.enabled(), metadata);
    }

    private static long millis(Map<String, String> metadata, String key, Duration otherwise) {
        String value = metadata.get(key);
        if (value == null || value.isEmpty() || value.length() > DIGITS_MAX) {
            return otherwise.toMillis();
        }
        long millis = 0;
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c < '0' || c > '9') {
                return otherwise.toMillis();
            }
            millis = millis * 10 + (c - '0');
        }
        return millis;
    }
}
