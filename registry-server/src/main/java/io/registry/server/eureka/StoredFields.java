package io.registry.server.eureka;

import io.registry.server.core.client.EurekaMark;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The metadata keys under which an instance keeps Eureka's fields. Any client can write anything there, so the readers
 * ignore a value that does not parse.
 */
final class StoredFields {

    /** The client's own status. */
    static final String STATUS = EurekaMark.KEY;

    static final String OVERRIDE = "eureka.override";

    /** When the client last changed its data, by its own clock. */
    static final String DIRTY = "eureka.dirty";

    /** The plain port if it is enabled beside the secure one; without {@link #SECURE}, the disabled secure port. */
    static final String OTHER_PORT = "eureka.port";

    static final String IP = "eureka.ipAddr";
    static final String VIP = "eureka.vipAddress";
    static final String SECURE_VIP = "eureka.secureVipAddress";
    static final String HOME_PAGE = "eureka.homePageUrl";
    static final String STATUS_PAGE = "eureka.statusPageUrl";
    static final String HEALTH_CHECK = "eureka.healthCheckUrl";
    static final String SECURE_HEALTH_CHECK = "eureka.secureHealthCheckUrl";

    /** Makes Spring Cloud Alibaba call the instance over TLS. */
    static final String SECURE = "secure";

    static final int USUAL_SECURE_PORT = 443;
    static final int PORT_MAX = 65_535;

    private static final int DIGITS_MAX = 18;

    private StoredFields() {}

    /** Returns whether Eureka's clients never see a key. Jackson writes {@code @class} into an empty map. */
    static boolean isHidden(String key) {
        return key.isEmpty() || key.startsWith("eureka.") || key.startsWith("preserved.") || key.equals("@class");
    }

    /** Returns whether a key is not Eureka's clients' to set. */
    static boolean isReserved(String key) {
        return isHidden(key) || key.equals(SECURE);
    }

    static Status ownStatus(Map<String, String> metadata) {
        return Objects.requireNonNullElse(Status.find(metadata.get(STATUS)), Status.UP);
    }

    static @Nullable Status override(Map<String, String> metadata) {
        return Status.find(metadata.get(OVERRIDE));
    }

    /** An override decides only while the client reports that it could serve. */
    static Status status(Map<String, String> metadata) {
        Status own = ownStatus(metadata);
        Status override = override(metadata);
        return override != null && (own == Status.UP || own == Status.OUT_OF_SERVICE) ? override : own;
    }

    /** Returns the timestamp, or -1. */
    static long dirty(Map<String, String> metadata) {
        return natural(metadata.get(DIRTY));
    }

    /** Returns the number that some digits spell, or -1. */
    static long natural(@Nullable String text) {
        if (text == null || text.isEmpty() || text.length() > DIGITS_MAX) {
            return -1;
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return -1;
            }
        }
        return Long.parseLong(text);
    }
}
