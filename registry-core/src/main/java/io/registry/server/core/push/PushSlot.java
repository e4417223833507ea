package io.registry.server.core.push;

import io.registry.server.core.service.InstanceSnapshot;
import io.registry.server.core.service.PastView;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.core.service.ServicePayload;
import io.registry.server.core.service.ServiceView;
import org.jspecify.annotations.Nullable;

/**
 * The push state of one subscriber, service and selection.
 *
 * <p><b>Threading</b>: on the loop, except {@link #settleUntilMillis}, which queries advance from any thread.
 * {@link SubscriptionState} reads the other volatile fields.
 */
final class PushSlot {

    /**
     * A push's wait for responses to settle.
     *
     * @param untilMillis when it ends although further responses have prolonged it
     * @param revision the service's revision at the start; no later response is older
     */
    record Hold(long untilMillis, long revision) {}

    final Subscriber subscriber;
    final Topic topic;

    /** Its place among the slots of the topic. */
    final long number;
    /** The clusters identify the subscription; a subscriber that repeats it may name another zone. */
    volatile Selection selection;

    /** Whether the subscription has ended. */
    boolean dropped;

    /** The last revision sent in a response or push. */
    long sentRevision;

    /** The highest revision that was acknowledged or sent in a subscribe response. */
    long acknowledgedRevision;

    /** The last revision whose list was too large to send. */
    long withheldRevision = -1;

    /** Id of the last push until it completes; otherwise 0. */
    long outstanding;

    /** How many pushes wait for their acknowledgement. */
    int unacknowledged;

    /** Id of the last push with a full list. */
    long fullPushId;

    /**
     * The last list pushed, as the base for a delta; null if the next push must be a full list. Cleared when the
     * subscriber blocks, so slow subscribers do not retain old lists.
     */
    @Nullable
    InstanceSnapshot lastSent;

    /**
     * The last list sent, if a traffic rule has shaped it; otherwise null. A revision that leaves it as it is needs no push.
     * Cleared like {@link #lastSent}.
     */
    private @Nullable InstanceSnapshot routed;

    /** Whether the subscriber may have taken another list than the last one sent, from the response to a query. */
    volatile boolean queried;

    /** A later revision with the same list as the outstanding push, whose acknowledgement counts for both. */
    @Nullable
    PastView unchanged;

    /** When all responses so far should have arrived, on the monotonic clock. */
    volatile long settleUntilMillis;

    /** Set while responses delay a push. */
    @Nullable
    Hold hold;

    /** Whether another attempt to push is scheduled. */
    boolean postponed;

    /** Earliest retry after a failed push, on the monotonic clock. */
    long retryAtMillis;

    /** Time of the oldest change not yet pushed, or 0. */
    volatile long dirtySinceNanos;

    /** The list that the subscriber is known to have; null until the subscribe response is built. */
    volatile @Nullable PastView acknowledgedView;

    /** The last list sent that had instances. Some clients keep it when they are sent an empty one. */
    volatile @Nullable PastView lastNonEmpty;

    /** The revision of the last push. Unlike {@link #sentRevision}, a retry does not lower it. */
    volatile long pushedRevision;

    /** Time of the first change after the subscriber was last current. */
    private volatile long behindSinceNanos;

    PushSlot(Subscriber subscriber, Topic topic, Selection selection) {
        this.subscriber = subscriber;
        this.topic = topic;
        this.number = topic.arrivals++;
        this.selection = selection;
    }

    /** Records the view that a subscribe response carries. */
    void answered(ServiceView view, ServiceAnswer answer) {
        sent(view, answer);
        acknowledgedRevision = view.revision();
        acknowledgedView = view.past();
        behindSinceNanos = 0;
    }

    void changed(long sinceNanos) {
        if (dirtySinceNanos == 0) {
            dirtySinceNanos = sinceNanos;
            if (acknowledgedRevision >= pushedRevision) {
                behindSinceNanos = sinceNanos;
            }
        }
    }

    /** Returns whether the next revision may leave the subscriber's list as it is, and no push must be repeated. */
    boolean mayBeUnchanged() {
        return routed != null && sentRevision == pushedRevision && !queried;
    }

    boolean hasList(ServicePayload payload) {
        return routed != null
                && isComparable(payload)
                && routed.instances().equals(payload.snapshot().instances());
    }

    /** Other lists carry more than their instances. */
    private static boolean isComparable(ServicePayload payload) {
        return payload.count() > 0 && !payload.reachProtectionThreshold();
    }

    /** Drops the lists that were sent, so the next push is a full list. */
    void forgetSent() {
        lastSent = null;
        routed = null;
    }

    void sent(ServiceView view, ServiceAnswer answer) {
        routed = view.isRouted() && isComparable(answer.payload())
                ? answer.payload().snapshot()
                : null;
        unchanged = null;
        sentRevision = view.revision();
        pushedRevision = view.revision();
        topic.protectionShown |= answer.payload().reachProtectionThreshold();
        if (answer.payload().count() > 0) {
            lastNonEmpty = view.past();
        }
    }

    /** Leaves the slot behind every revision, even that of a removed service, so the next list that fits is sent. */
    void withheld(long revision) {
        withheldRevision = revision;
        sentRevision = -1;
        forgetSent();
    }

    void acknowledged(PastView view) {
        // Acknowledgements may arrive out of order, and a removed service has revision 0.
        if (view.revision() >= acknowledgedRevision || view.revision() == pushedRevision) {
            acknowledgedView = view;
        }
        acknowledgedRevision = Math.max(acknowledgedRevision, view.revision());
    }

    /** Returns whether the subscriber certainly uses a list that is newer than a revision. From any thread. */
    boolean isPast(long revision) {
        PastView acknowledged = acknowledgedView;
        PastView nonEmpty = lastNonEmpty;
        return acknowledged != null
                && acknowledged.revision() > revision
                && (nonEmpty == null || nonEmpty.revision() > revision);
    }

    /** Returns the time of the oldest unacknowledged change, if there is one. From any thread. */
    long behindSinceNanos() {
        PastView acknowledged = acknowledgedView;
        boolean offered = dirtySinceNanos != 0 || acknowledged == null || acknowledged.revision() < pushedRevision;
        long queuedSince = topic.changedSinceNanos();
        return offered || queuedSince == 0 ? behindSinceNanos : queuedSince;
    }

    long dueMillis() {
        long settled = hold == null ? settleUntilMillis : Math.min(settleUntilMillis, hold.untilMillis());
        return Math.max(settled, retryAtMillis);
    }
}
