package io.registry.server.mirror.sync;

import io.registry.api.check.Names;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.mirror.sync.MirrorStatus.Reason;
import io.registry.server.mirror.sync.MirrorStatus.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides what to send for one service on one connection. It compares with what the other side has accepted, never with
 * what that side lists: an operator's change there would be repaired for ever.
 *
 * <p>A batch replaces the one before it, and is rejected as a whole. After a rejection, the next batch has all accepted
 * copies but only half of the untried ones, until a single one is to blame. So the search takes no other copy away.
 * While a copy is rejected, its {@linkplain Local#substitute substitute} takes its place.
 *
 * <p>Times are monotonic. <b>Threading</b>: one thread.
 */
final class ServiceExport {

    /** How long a rejected copy is left out, unless it changes. */
    static final Duration REJECTED_FOR = Duration.ofMinutes(5);

    /** How long a withdrawal may fail before {@link #isStuck}. */
    static final Duration STUCK_AFTER = Duration.ofSeconds(30);

    /** After so many copies in a row, smallest first, the cause is taken to apply to all further additions. */
    static final int REJECTIONS_IN_A_ROW = 32;

    /** The most that one connection may carry. Nacos replicates its JSON as Base64, in a message of at most 10 MiB. */
    static final long BYTES_MAX = 7 << 20;

    /** More than Nacos's JSON of an instance or a service, without its texts. */
    private static final int FRAME_BYTES = 250;

    /**
     * A request.
     *
     * @param batch empty to deregister
     * @param named what a deregistration names, although it removes the whole batch. Nacos checks it all the same
     */
    record Write(List<Instance> batch, Instance named) {}

    /** {@code substitute} is null if there is none, or if it was rejected too. */
    private record Rejection(Instance copy, @Nullable Instance substitute, Refusal refusal, long untilMillis) {}

    private record Failure(Refusal refusal, long sinceMillis, long atMillis, int count) {

        long retryMillis() {
            return atMillis + Backoff.millis(count, refusal.reason() != Reason.FAILED);
        }
    }

    /** A write that awaits its answer. {@code tried} are the first of the {@code untried} copies. */
    private record Attempt(Map<InstanceKey, Instance> batch, List<Instance> tried, List<Instance> untried) {

        @Nullable
        Instance first() {
            return batch.values().stream().findFirst().orElse(null);
        }
    }

    private final ServiceKey service;
    private final Function<Instance, Optional<Instance>> substitutes;
    private final Map<InstanceKey, Rejection> rejected = new HashMap<>();
    private Map<InstanceKey, Instance> wanted = Map.of();
    private Map<InstanceKey, Instance> accepted = Map.of();
    private @Nullable Attempt attempt;
    private @Nullable Failure failure;

    /** A copy that the other side has, or may have; null if it certainly has none. */
    private @Nullable Instance named;

    /** Whether a failed write may have been applied. */
    private boolean uncertain;

    /** How many untried copies the next batch may have. */
    private int step = Integer.MAX_VALUE;

    /** The most that the other side may hold now. */
    private long heldBytes;

    private boolean caughtUp;
    private int inARow;
    private long dueMillis = Long.MAX_VALUE;

    ServiceExport(ServiceKey service, Function<Instance, Optional<Instance>> substitutes) {
        this.service = service;
        this.substitutes = substitutes;
    }

    void want(List<Instance> copies) {
        Map<InstanceKey, Instance> now = new HashMap<>();
        copies.forEach(copy -> now.put(copy.key(), copy));
        if (failure != null && !now.equals(wanted)) {
            failure = new Failure(failure.refusal(), failure.sinceMillis(), failure.atMillis(), 1);
        }
        wanted = now;
    }

    /** Returns the next write, or null if there is none now. Its answer must be reported before another one follows. */
    @Nullable
    Write next(long nowMillis) {
        if (attempt != null) {
            return null;
        }
        if (failure != null && nowMillis < failure.retryMillis()) {
            dueMillis = failure.retryMillis();
            caughtUp |= failure.refusal().reason() != Reason.FAILED;
            return null;
        }
        rejected.values()
                .removeIf(each -> each.untilMillis() <= nowMillis
                        || !each.copy().equals(wanted.get(each.copy().key())));
        Attempt planned = plan(nowMillis);
        dueMillis = rejected.values().stream()
                .mapToLong(Rejection::untilMillis)
                .min()
                .orElse(Long.MAX_VALUE);
        List<Instance> batch = List.copyOf(planned.batch().values());
        Instance any = batch.isEmpty() ? named : batch.get(0);
        if (any == null || (!uncertain && planned.batch().equals(accepted))) {
            failure = null;
            step = Integer.MAX_VALUE;
            inARow = 0;
            caughtUp = true;
            return null;
        }
        attempt = planned;
        return new Write(batch, any.with(1, true, Map.of()));
    }

    private Attempt plan(long nowMillis) {
        Map<InstanceKey, Instance> batch = new TreeMap<>();
        List<Instance> untried = new ArrayList<>();
        wanted.keySet().forEach(key -> {
            Instance copy = offered(key);
            if (copy != null) {
                Instance before = accepted.get(key);
                if (before != null) {
                    batch.put(key, before);
                }
                if (!copy.equals(before)) {
                    untried.add(copy);
                }
            }
        });
        untried.sort(Comparator.comparingLong((Instance copy) -> Names.metadataLength(copy.metadata()))
                .thenComparing(Instance::key));
        if (failure != null && hasStaleCopy()) {
            // The cause may be a limit, which must not hold up the changes and withdrawals.
            untried.removeIf(copy -> !accepted.containsKey(copy.key()));
        }
        long bytes = bytes(batch);
        List<Instance> tried = new ArrayList<>();
        for (Instance copy : untried) {
            if (tried.size() == step) {
                break;
            }
            Instance before = batch.remove(copy.key());
            bytes -= before == null ? 0 : bytes(before);
            if (bytes + bytes(copy) > BYTES_MAX) {
                reject(copy, Reason.LIMIT, "the service's copies exceed " + BYTES_MAX + " bytes", nowMillis);
            } else {
                bytes += bytes(copy);
                batch.put(copy.key(), copy);
                tried.add(copy);
            }
        }
        return new Attempt(batch, tried, untried);
    }

    private @Nullable Instance offered(InstanceKey key) {
        Rejection rejection = rejected.get(key);
        return rejection == null ? wanted.get(key) : rejection.substitute();
    }

    /** Returns the most that this service takes of its connection, before or after the next write. */
    long bytes() {
        long next = 0;
        for (Instance copy : wanted.values()) {
            Instance before = accepted.getOrDefault(copy.key(), copy);
            next += before.equals(copy) ? bytes(copy) : Math.max(bytes(copy), bytes(before));
        }
        return FRAME_BYTES + bytes(service.fullName()) + Math.max(heldBytes, Math.min(next, BYTES_MAX));
    }

    private static long bytes(Map<InstanceKey, Instance> batch) {
        return batch.values().stream().mapToLong(ServiceExport::bytes).sum();
    }

    /** Nacos repeats the address and the cluster in an id of its own. */
    private static long bytes(Instance copy) {
        long bytes = FRAME_BYTES + bytes(copy.id()) + 2 * (bytes(copy.ip()) + bytes(copy.cluster()));
        for (Map.Entry<String, String> each : copy.metadata().entrySet()) {
            bytes += bytes(each.getKey()) + bytes(each.getValue());
        }
        return bytes;
    }

    /** Returns at least the size as JSON in UTF-8, with escapes, quotes and a separator. */
    private static long bytes(String text) {
        long bytes = 3;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || Character.isSurrogate(c)) {
                bytes += 6;
            } else {
                bytes += c > '~' ? 3 : c == '"' || c == '\\' ? 2 : 1;
            }
        }
        return bytes;
    }

    private boolean hasStaleCopy() {
        return accepted.values().stream().anyMatch(copy -> !copy.equals(offered(copy.key())));
    }

    /** Reports that the write was applied. */
    void accepted() {
        Attempt done = end();
        accepted = done.batch();
        named = done.first();
        heldBytes = bytes(accepted);
        uncertain = false;
        failure = null;
        if (!done.tried().isEmpty()) {
            inARow = 0;
            step = (int) Math.min(Integer.MAX_VALUE, 2L * step);
        }
    }

    /** Reports that the write was not applied because of its content. */
    void rejected(Reason reason, String message, long nowMillis) {
        Attempt done = end();
        if (done.tried().isEmpty()) {
            fail(reason, message, nowMillis);
            return;
        }
        failure = null;
        if (done.tried().size() > 1 && reason != Reason.PERSISTENT) {
            step = done.tried().size() / 2;
            return;
        }
        done.tried().forEach(copy -> reject(copy, reason, message, nowMillis));
        if (++inARow >= REJECTIONS_IN_A_ROW) {
            done.untried().stream()
                    .filter(copy -> !accepted.containsKey(copy.key()))
                    .forEach(copy -> reject(copy, reason, message, nowMillis));
        }
    }

    private void reject(Instance copy, Reason reason, String message, long nowMillis) {
        Refusal refusal = new Refusal(service, copy.key(), true, reason, message);
        long untilMillis = nowMillis + REJECTED_FOR.toMillis();
        Rejection first = rejected.get(copy.key());
        rejected.put(
                copy.key(),
                first == null || copy.equals(first.copy())
                        ? new Rejection(copy, substitutes.apply(copy).orElse(null), refusal, untilMillis)
                        : new Rejection(first.copy(), null, refusal, untilMillis));
    }

    /** Reports any other answer. After {@link Reason#FAILED} the write may have been applied. */
    void failed(Reason reason, String message, long nowMillis) {
        Attempt done = end();
        if (reason == Reason.FAILED) {
            uncertain = true;
            named = named == null ? done.first() : named;
            heldBytes = Math.max(heldBytes, bytes(done.batch()));
        }
        fail(reason, message, nowMillis);
    }

    private void fail(Reason reason, String message, long nowMillis) {
        Refusal refusal = new Refusal(service, null, true, reason, message);
        failure = failure == null
                ? new Failure(refusal, nowMillis, nowMillis, 1)
                : new Failure(refusal, failure.sinceMillis(), nowMillis, failure.count() + 1);
    }

    private Attempt end() {
        Attempt done = Objects.requireNonNull(attempt, "an answer without a write");
        attempt = null;
        return done;
    }

    /** Returns whether time alone may have given {@link #next} something to do. */
    boolean isDue(long nowMillis) {
        return dueMillis <= nowMillis;
    }

    /** Returns whether the other side keeps refusing to drop a copy. Only the end of the connection removes it then. */
    boolean isStuck(long nowMillis) {
        return failure != null
                && nowMillis - failure.sinceMillis() >= STUCK_AFTER.toMillis()
                && (!wanted.keySet().containsAll(accepted.keySet()) || (uncertain && wanted.isEmpty()));
    }

    /** Returns whether there has been a moment at which the other side had all that it takes. */
    boolean hasCaughtUp() {
        return caughtUp;
    }

    boolean isWriting() {
        return attempt != null;
    }

    /** Returns whether nothing is exported, and nothing is to be. */
    boolean isEmpty() {
        return wanted.isEmpty() && accepted.isEmpty() && attempt == null && !uncertain;
    }

    /** Returns how many copies the other side has accepted. */
    int size() {
        return accepted.size();
    }

    void refusals(Consumer<Refusal> each) {
        if (failure != null) {
            each.accept(failure.refusal());
        }
        rejected.values().forEach(rejection -> each.accept(rejection.refusal()));
    }
}
