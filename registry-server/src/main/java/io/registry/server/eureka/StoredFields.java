package io.registry.server.eureka;

import io.registry.server.core.client.EurekaMark;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The metadata keys under which an instance keeps Eureka's fields. They count only as Eureka's protocol has registered
 * them: not on an instance of another protocol, and not in an operator's override.
 */
final class StoredFields {

    /** The client's own status. */
    static final String STATUS = EurekaMark.KEY;

    static final String OVERRIDE = "eureka.override";

    /** When the client last changed its data, by its own clock. */
    static final String DIRTY = "eureka.dirty";

    /** The plain port if it is enabled beside the secure one; without {@link #SECURE}, the disabled secure port. */
    static final String OTHER_PORT = "eureka.port";

    /** The plain port if it is disabled, unless that follows from {@link #SECURE}. */
    static final String DISABLED_PORT = "eureka.disabledPort";

    /** The duration of the lease in seconds, if the timeout is longer. */
    static final String DURATION = "eureka.durationInSecs";

    static final String APP_GROUP = "eureka.appGroupName";
    static final String ASG = "eureka.asgName";
    static final String SID = "eureka.sid";
    static final String COUNTRY = "eureka.countryId";
    static final String DATA_CENTER = "eureka.dataCenter";

    /** Precedes each key in the metadata of an Amazon data center. */
    static final String AMAZON_PREFIX = "eureka.amazon.";

    /** Precedes each key of the client's metadata that means something else to this server. */
    static final String RESERVED_PREFIX = "eureka.metadata.";

    static final String IP = EurekaMark.IP_KEY;
    static final String VIP = "eureka.vipAddress";
    static final String SECURE_VIP = "eureka.secureVipAddress";
    static final String HOME_PAGE = "eureka.homePageUrl";
    static final String STATUS_PAGE = "eureka.statusPageUrl";
    static final String HEALTH_CHECK = "eureka.healthCheckUrl";
    static final String SECURE_HEALTH_CHECK = "eureka.secureHealthCheckUrl";

    /** Makes Spring Cloud Alibaba call the instance over TLS. */
    static final String SECURE = "secure";

    static final int USUAL_COUNTRY = 1;
    static final int USUAL_SECURE_PORT = 443;
    static final int PORT_MAX = 65_535;

    private static final int DIGITS_MAX = 18;

    private StoredFields() {}

    /** Returns whether a key is part of no list. Jackson writes {@code @class} into an empty map. */
    static boolean isVoid(String key) {
        return key.isEmpty() || key.equals("@class");
    }

    /** Returns whether Eureka's clients do not see a stored key as metadata. */
    static boolean isHidden(String key) {
        return isVoid(key) || key.startsWith("eureka.") || key.startsWith("preserved.");
    }

    /** Returns whether a key is not Eureka's clients' to set. */
    static boolean isReserved(String key) {
        return isHidden(key) || key.equals(SECURE);
    }

    /** Returns the entries whose keys have a prefix, without it. */
    static Map<String, String> under(String prefix, Map<String, String> metadata) {
        Map<String, String> found = new LinkedHashMap<>();
        metadata.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                found.put(key.substring(prefix.length()), value);
            }
        });
        return found;
    }

    /** Splits a list of vips. */
    static Stream<String> vips(String list) {
        return Arrays.stream(list.split(",", -1)).map(String::trim).filter(vip -> !vip.isEmpty());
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
