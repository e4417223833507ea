package io.registry.server.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a {@link PeerCommand}. Components that do not apply to the command are null, zero or empty.
 *
 * @param refusal the name of the error code; empty on success
 * @param contentTime the hybrid time of the client's last content write; 0 if the client is unknown
 * @param renewedTime the hybrid time of its last renewal
 * @param code the result code of a heartbeat
 * @param asked the number of owners asked to resend buckets
 */
public record PeerReply(
        String refusal,
        String message,
        long contentTime,
        long renewedTime,
        int code,
        long intervalMillis,
        boolean light,
        @Nullable ServiceDigest digest,
        @Nullable SubscriberAcks acks,
        @Nullable MemberLoad load,
        @Nullable ServiceRecords records,
        int asked,
        @Nullable Subscriptions subscriptions,
        List<Problem> problems) {

    public PeerReply {
        problems = List.copyOf(problems);
    }

    public static PeerReply ofInstance(
            long contentTime, long renewedTime, int code, long intervalMillis, boolean light) {
        return new PeerReply(
                "",
                "",
                contentTime,
                renewedTime,
                code,
                intervalMillis,
                light,
                null,
                null,
                null,
                null,
                0,
                null,
                List.of());
    }

    public static PeerReply refused(String refusal, String message) {
        return new PeerReply(refusal, message, 0, 0, 0, 0, false, null, null, null, null, 0, null, List.of());
    }

    public static PeerReply of(ServiceDigest digest) {
        return new PeerReply("", "", 0, 0, 0, 0, false, digest, null, null, null, 0, null, List.of());
    }

    public static PeerReply of(SubscriberAcks acks) {
        return new PeerReply("", "", 0, 0, 0, 0, false, null, acks, null, null, 0, null, List.of());
    }

    public static PeerReply of(MemberLoad load) {
        return new PeerReply("", "", 0, 0, 0, 0, false, null, null, load, null, 0, null, List.of());
    }

    public static PeerReply of(ServiceRecords records) {
        return new PeerReply("", "", 0, 0, 0, 0, false, null, null, null, records, 0, null, List.of());
    }

    public static PeerReply ofJson(String json) {
        return new PeerReply("", json, 0, 0, 0, 0, false, null, null, null, null, 0, null, List.of());
    }

    public static PeerReply asked(int members) {
        return new PeerReply("", "", 0, 0, 0, 0, false, null, null, null, null, members, null, List.of());
    }

    public static PeerReply of(Subscriptions subscriptions) {
        return new PeerReply("", "", 0, 0, 0, 0, false, null, null, null, null, 0, subscriptions, List.of());
    }

    public static PeerReply of(List<Problem> problems) {
        return new PeerReply("", "", 0, 0, 0, 0, false, null, null, null, null, 0, null, problems);
    }
}
