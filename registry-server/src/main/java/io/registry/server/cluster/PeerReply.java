package io.registry.server.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What came of a {@link PeerCommand}.
 *
 * @param refusal the name of the refusal; empty where the command was carried out
 * @param message what the refusal says; empty where there is none
 * @param contentTime the hybrid time at which somebody last said what is so of the client, as the node knows it now; 0 where it
 *     knows nothing
 * @param heard likewise, or that it lives
 * @param code the code of the answer to a beat; 0 for another command
 * @param intervalMillis when to beat again
 * @param light whether beats without content will do
 * @param digest the answer to the question for one; null for another command
 * @param seen the answer to the question whether subscribers know a state; null for another command
 * @param load how busy the node is, where that was asked, or to move clients away; null for another command
 * @param records the answer to the question which records there are; null for another command
 * @param asked how many members were asked again, where that was wished
 * @param subscriptions the answer to the question who subscribes; null for another command
 * @param problems the answer to the question what is wrong; empty for another command
 */
public record PeerReply(
        String refusal,
        String message,
        long contentTime,
        long heard,
        int code,
        long intervalMillis,
        boolean light,
        @Nullable ServiceDigest digest,
        @Nullable SubscriberAcks seen,
        @Nullable MemberLoad load,
        @Nullable ServiceRecords records,
        int asked,
        @Nullable Subscriptions subscriptions,
        List<Problem> problems) {

    /** Keeps the list as it is now. */
    public PeerReply {
        problems = List.copyOf(problems);
    }

    /** Returns the reply of a node that does not do it. */
    public static PeerReply refused(String refusal, String message) {
        return new PeerReply(refusal, message, 0, 0, 0, 0, false, null, null, null, null, 0, null, List.of());
    }

    /** Returns the reply to the question for a digest. */
    public static PeerReply of(ServiceDigest digest) {
        return new PeerReply("", "", 0, 0, 0, 0, false, digest, null, null, null, 0, null, List.of());
    }

    /** Returns the reply to the question whether subscribers know a state. */
    public static PeerReply of(SubscriberAcks seen) {
        return new PeerReply("", "", 0, 0, 0, 0, false, null, seen, null, null, 0, null, List.of());
    }

    /** Returns the reply to the question how busy the node is. */
    public static PeerReply of(MemberLoad load) {
        return new PeerReply("", "", 0, 0, 0, 0, false, null, null, load, null, 0, null, List.of());
    }

    /** Returns the reply to the question which records there are. */
    public static PeerReply of(ServiceRecords records) {
        return new PeerReply("", "", 0, 0, 0, 0, false, null, null, null, records, 0, null, List.of());
    }

    /** Returns the reply of a node that has asked others again. */
    public static PeerReply asked(int members) {
        return new PeerReply("", "", 0, 0, 0, 0, false, null, null, null, null, members, null, List.of());
    }

    /** Returns the reply to the question who subscribes. */
    public static PeerReply of(Subscriptions subscriptions) {
        return new PeerReply("", "", 0, 0, 0, 0, false, null, null, null, null, 0, subscriptions, List.of());
    }

    /** Returns the reply to the question what is wrong. */
    public static PeerReply of(List<Problem> problems) {
        return new PeerReply("", "", 0, 0, 0, 0, false, null, null, null, null, 0, null, problems);
    }
}
