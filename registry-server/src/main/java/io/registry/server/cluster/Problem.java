package io.registry.server.cluster;

import java.util.Arrays;

/**
 * Something that is wrong now, for whoever has to do something about it.
 *
 * @param kind what it is, for programs
 * @param severity how bad it is
 * @param subject what it is about, the same on every member that sees it: an address, a service, an application
 * @param text what is wrong and why, in a sentence
 * @param advice what to do, in a sentence
 * @param sinceMillis since when, in milliseconds since 1970; 0 where only who looks again can tell
 */
public record Problem(Kind kind, Severity severity, String subject, String text, String advice, long sinceMillis) {

    /** More says nobody about one thing. */
    private static final int TEXT_MAX = 600;

    /** Keeps texts at a length that others can take. */
    public Problem {
        subject = brief(subject);
        text = brief(text);
        advice = brief(advice);
    }

    private static String brief(String text) {
        return brief(text, TEXT_MAX);
    }

    private static String brief(String text, int max) {
        return text.length() <= max ? text : text.substring(0, max - 3) + "...";
    }

    /** Returns this with something more said, however long the text is. */
    public Problem with(String more) {
        String whole = brief(text, TEXT_MAX - more.length()) + more;
        return new Problem(kind, severity, subject, whole, advice, sinceMillis);
    }

    /** Returns this, since a time. */
    public Problem since(long millis) {
        return new Problem(kind, severity, subject, text, advice, millis);
    }

    /** How bad something is; the worst first. */
    public enum Severity {
        /** Something does not work. */
        CRITICAL("critical"),
        /** Something has failed, and others have taken over, or it is about to fail. */
        WARNING("warning"),
        /** Good to know. */
        NOTICE("notice");

        private final String word;

        Severity(String word) {
            this.word = word;
        }

        /** Returns what it is called in answers. */
        public String word() {
            return word;
        }

        /** Returns the one that is called so; of one that is not known, {@link #WARNING}. */
        public static Severity of(String word) {
            return Arrays.stream(values())
                    .filter(severity -> severity.word.equals(word))
                    .findFirst()
                    .orElse(WARNING);
        }
    }

    /** What there may be; of equal severity, in this order. */
    public enum Kind {
        NO_MAJORITY("no-majority"),
        NOT_SERVING("not-serving"),
        CHANGES_REFUSED("changes-refused"),
        MEMBER_DOWN("member-down"),
        MEMBER_OLDER("member-older"),
        MEMBERS_DIFFER("members-differ"),
        MEMBER_BEHIND("member-behind"),
        RECORDS_SET_ASIDE("records-set-aside"),
        CLOCK("clock"),
        CERTIFICATE("certificate"),
        LOSS_HELD("loss-held"),
        UNHEALTHY("unhealthy"),
        SUBSCRIBER_BEHIND("subscriber-behind"),
        SWITCHED_OFF("switched-off"),
        REFUSED("refused"),
        OWN_MISTAKES("own-mistakes"),
        NOT_RECORDED("not-recorded"),
        /** What only a newer member knows of. */
        OTHER("other");

        private final String externalName;

        Kind(String externalName) {
            this.externalName = externalName;
        }

        /** Returns what it is called in answers and figures. */
        public String externalName() {
            return externalName;
        }

        /** Returns the one that is called so. */
        public static Kind of(String externalName) {
            return Arrays.stream(values())
                    .filter(kind -> kind.externalName.equals(externalName))
                    .findFirst()
                    .orElse(OTHER);
        }
    }
}
