package io.registry.server.notify;

import io.registry.distro.port.DistroClock;
import io.registry.server.core.event.Failures;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.metrics.Meters;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Empties the outbox of one target, one call at a time. It retries every failure, so a wrong secret loses nothing. */
final class Sender {

    private static final Logger LOG = LoggerFactory.getLogger(Sender.class);

    /** The calls have failed from that monotonic time on, the latest for that cause. */
    private record Failing(long since, String cause) {}

    private final Target target;
    private final Outbox outbox;
    private final ChatText chat;
    private final Receiver receiver;
    private final Executor calls;
    private final DistroClock clock;
    private final Pace pace;
    private final LongAdder sent = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private boolean calling;
    private volatile @Nullable Failing failing;

    /** {@code calls} is a thread for this target alone. */
    Sender(Target target, Installation installation, Outbox outbox, Executor calls, DistroClock clock) {
        this.target = target;
        this.outbox = outbox;
        this.chat = new ChatText(target, installation);
        this.receiver = new Receiver(new Requests(target, installation, chat), clock::wallMillis);
        this.calls = calls;
        this.clock = clock;
        this.pace = new Pace(target.format());
    }

    /**
     * Begins a call if one is due.
     *
     * @param lead null unless this member leads
     * @param afterCall runs the end of the call on the notifier's thread
     */
    void advance(Outbox.@Nullable Lead lead, Executor afterCall) {
        if (calling) {
            return;
        }
        long now = clock.monotonicMillis();
        boolean pausing = pace.isPausing(now);
        outbox.refresh(lead);
        // During a pause, the first notice is enough to tell that any is waiting.
        long draftedMillis = clock.wallMillis();
        Outbox.Draft draft = target.format().isChat() && !pausing
                ? outbox.draft(lead, Integer.MAX_VALUE, notices -> chat.fitting(notices, draftedMillis))
                : outbox.draft(lead, 1, notices -> Math.min(1, notices.size()));
        if (draft.message().size() == 0) {
            pace.idle();
            failing = null;
        } else if (!pausing && pace.hasGathered(draft.message().size(), now)) {
            calling = true;
            var unused = CompletableFuture.supplyAsync(() -> receiver.send(draft.message()), calls)
                    .exceptionally(Sender::unexpected)
                    .thenAccept(failure -> afterCall.execute(() -> finish(draft, failure)));
        }
    }

    /** The message of an exception may hold the URL. */
    private static Optional<Failure> unexpected(Throwable thrown) {
        return Optional.of(new Failure(Failures.cause(thrown).getClass().getName()));
    }

    private void finish(Outbox.Draft draft, Optional<Failure> failure) {
        calling = false;
        failure.ifPresentOrElse(this::failed, () -> succeeded(draft));
    }

    private void succeeded(Outbox.Draft draft) {
        pace.succeeded(clock.monotonicMillis());
        if (failing != null) {
            failing = null;
            LOG.info("notifications arrive again: target={}", target.name());
        }
        outbox.accepted(draft, clock.wallMillis());
        sent.increment();
    }

    private void failed(Failure failure) {
        long now = clock.monotonicMillis();
        pace.failed(failure.retryAfter(), now);
        Failing before = failing;
        if (before == null || !before.cause().equals(failure.cause())) {
            LOG.warn("notification failed, will retry: target={} cause=\"{}\"", target.name(), failure.cause());
        }
        failing = new Failing(before == null ? now : before.since(), failure.cause());
        failed.increment();
    }

    /** Reports failures that have lasted. Any thread. */
    void problems(Duration after, Consumer<Problem> found) {
        Failing now = failing;
        long millis = now == null ? 0 : clock.monotonicMillis() - now.since();
        if (now != null && millis >= after.toMillis()) {
            found.accept(Reason.NOTIFICATIONS_FAIL
                    .warning(target.name(), Map.of("cause", now.cause()))
                    .since(clock.wallMillis() - millis));
        }
    }

    void bind(Meters meters) {
        String[] tags = {"target", target.name()};
        meters.counter("registry.notify.sent", "Notifications that the target has accepted.", sent::sum, tags);
        meters.counter("registry.notify.failed", "Calls to the target that failed.", failed::sum, tags);
        meters.counter(
                "registry.notify.skipped",
                "Old versions of a restore or an import that were not sent to the target.",
                outbox::restored,
                tags);
        meters.millis(
                "registry.notify.backlog",
                "Age of the oldest change that waits to be sent to the target.",
                this::backlogMillis,
                tags);
    }

    private long backlogMillis() {
        long oldest = outbox.oldestMillis();
        return oldest == 0 ? 0 : Math.max(0, clock.wallMillis() - oldest);
    }
}
