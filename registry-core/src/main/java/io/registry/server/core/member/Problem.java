package io.registry.server.core.member;

import io.registry.server.codec.UntrustedText;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A current problem that needs an operator's attention. Long texts are truncated.
 *
 * @param subject the affected address, service or application; equal on every member that reports the problem
 * @param text one sentence on the problem and its cause
 * @param advice one sentence on the remedy
 * @param sinceMillis when it began, in epoch milliseconds; 0 if the source does not track that
 * @param reason the external name of a {@link Reason}; a member of another version may send an unknown or empty one
 * @param values what the sentences say beyond the subject, by name
 */
public record Problem(
        Kind kind,
        Severity severity,
        String subject,
        String text,
        String advice,
        long sinceMillis,
        String reason,
        Map<String, String> values) {

    private static final int TEXT_MAX = 600;

    public Problem {
        subject = truncate(subject);
        text = truncate(text);
        advice = truncate(advice);
        Map<String, String> sorted = new TreeMap<>();
        values.forEach((name, value) -> sorted.put(name, truncate(value)));
        values = Collections.unmodifiableMap(sorted);
    }

    private static String truncate(String text) {
        return UntrustedText.fit(text, TEXT_MAX);
    }

    /** Says how many more of this kind are not listed, truncating the existing text if necessary. */
    public Problem omitting(int count) {
        String more = " And " + count + " more of this kind.";
        String whole = UntrustedText.fit(text, TEXT_MAX - more.length()) + more;
        Map<String, String> counted = new TreeMap<>(values);
        counted.put("omitted", String.valueOf(count));
        return new Problem(kind, severity, subject, whole, advice, sinceMillis, reason, counted);
    }

    public Problem with(String newText, String newAdvice, Map<String, String> newValues) {
        return new Problem(kind, severity, subject, newText, newAdvice, sinceMillis, reason, newValues);
    }

    public Problem since(long millis) {
        return new Problem(kind, severity, subject, text, advice, millis, reason, values);
    }

    /** Ordered from most to least severe. */
    public enum Severity {
        /** A function is unavailable. */
        CRITICAL("critical"),
        /** A component has failed over or is about to fail. */
        WARNING("warning"),
        /** Informational. */
        NOTICE("notice");

        private final String externalName;

        Severity(String externalName) {
            this.externalName = externalName;
        }

        public String externalName() {
            return externalName;
        }

        /** Returns {@link #WARNING} for an unknown name. */
        public static Severity of(String externalName) {
            return Arrays.stream(values())
                    .filter(severity -> severity.externalName.equals(externalName))
                    .findFirst()
                    .orElse(WARNING);
        }
    }

    /** Problems of equal severity are listed in this order. */
    public enum Kind {
        NO_MAJORITY("no-majority"),
        NOT_SERVING("not-serving"),
        CHANGES_REFUSED("changes-refused"),
        STATE_STALE("state-stale"),
        OTHER_CLUSTER("other-cluster"),
        SERVICE_DOWN("service-down"),
        MEMBER_DOWN("member-down"),
        MEMBERS_DIFFER("members-differ"),
        MEMBER_BEHIND("member-behind"),
        RECORDS_SET_ASIDE("records-set-aside"),
        CLOCK("clock"),
        CERTIFICATE("certificate"),
        GUESSABLE_SECRET("guessable-secret"),
        BACKUP("backup"),
        LOGIN_SOURCE("login-source"),
        CAPACITY("capacity"),
        AT_LIMIT("at-limit"),
        CONFIG_LOST("config-lost"),
        CONFIG_REJECTED("config-rejected"),
        LOSS_HELD("loss-held"),
        SICK("sick"),
        UNHEALTHY("unhealthy"),
        ZONE_SPILLS("zone-spills"),
        SUBSCRIBER_BEHIND("subscriber-behind"),
        LIST_TOO_LARGE("list-too-large"),
        MIRROR_LINK("mirror-link"),
        MIRROR_DIFFERS("mirror-differs"),
        NOTIFICATIONS("notifications"),
        DNS_CLASH("dns-clash"),
        DUBBO_PORT("dubbo-port"),
        GRAY_RELEASE("gray-release"),
        SWITCHED_OFF("switched-off"),
        REFUSED("refused"),
        OWN_MISTAKES("own-mistakes"),
        NOT_RECORDED("not-recorded"),
        /** A kind that only a newer member knows. */
        OTHER("other");

        private final String externalName;

        Kind(String externalName) {
            this.externalName = externalName;
        }

        public String externalName() {
            return externalName;
        }

        /** Returns {@link #OTHER} for an unknown name. */
        public static Kind of(String externalName) {
            return Arrays.stream(values())
                    .filter(kind -> kind.externalName.equals(externalName))
                    .findFirst()
                    .orElse(OTHER);
        }
    }
}
