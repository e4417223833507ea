package io.registry.distro;

import io.registry.distro.message.DistroMessage;
import io.registry.distro.message.DistroMessage.BucketPart;
import io.registry.distro.message.DistroMessage.BucketSync;
import io.registry.distro.message.DistroMessage.RecordRequest;
import io.registry.distro.message.DistroMessage.SyncAck;
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.message.RecordUpdate.Chunk;
import io.registry.distro.message.RecordUpdate.Reference;
import io.registry.distro.message.RecordUpdate.Whole;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The send queue for one peer: changed clients, requested buckets, and one unacknowledged message. The first change is
 * sent at once; changes made while a message is in flight go into the next one. An unacknowledged message is resent and
 * eventually split, so that one bad record cannot block the others (see {@link Quarantine}).
 *
 * <p>Changes and buckets alternate, so neither starves.
 *
 * <p><b>Bounds:</b> one message in flight. Changes are queued as client ids, at most one per record or tombstone.
 * Nothing is queued for a peer that is down; anti-entropy repairs it when it returns.
 *
 * <p><b>Threading:</b> runs on the loop.
 */
final class PeerSync<K, D> {

    /** The largest multiplier of the acknowledgement timeout. */
    private static final int BACK_OFF_MAX = 10;

    /** Sends before a message counts as undeliverable: about 7 s, while the peer is up. */
    private static final int SENT_MAX = 3;

    /** A busy bucket is excluded from at most this many consecutive digests, then compared anyway. */
    private static final int BUSY_DIGESTS_MAX = 5;

    private final NodeId peer;
    private final Outbox<K, D> outbox;
    private final Map<ClientId, Long> dirty = new LinkedHashMap<>();
    private final Deque<RecordUpdate<K, D>> chunks = new ArrayDeque<>();
    private final Deque<BucketPart<K, D>> parts = new ArrayDeque<>();
    private final Map<ClientId, Version> held = new TreeMap<>();
    private final Quarantine quarantine = new Quarantine();
    private final int[] busyDigests = new int[Buckets.COUNT];
    private Buckets wanted = Buckets.NONE;
    private boolean withOrphans;
    private @Nullable InFlight<K, D> inFlight;
    private boolean bucketsNext;
    private boolean scheduled;
    private long nextSequence = 1;
    private long lastSentMillis = Long.MIN_VALUE / 2;

    private record InFlight<K, D>(
            DistroMessage<K, D> message,
            long sequence,
            List<RecordUpdate<K, D>> updates,
            long sinceMillis,
            int attempts,
            int sent) {

        InFlight<K, D> again(int attemptsNow) {
            return new InFlight<>(message, sequence, updates, sinceMillis, attemptsNow, sent + 1);
        }
    }

    PeerSync(NodeId peer, Outbox<K, D> outbox) {
        this.peer = peer;
        this.outbox = outbox;
    }

    /** Queues a client's record for sending. */
    void changed(ClientId client) {
        dirty.putIfAbsent(client, outbox.nowMillis());
        schedule();
    }

    /** Queues the buckets that the peer requested, optionally with their orphans. */
    void wants(Buckets buckets, boolean orphans) {
        wanted = wanted.and(buckets);
        withOrphans = orphans;
        InFlight<K, D> sent = inFlight;
        if (sent != null
                && outbox.nowMillis() - lastSentMillis
                        >= outbox.config().ackTimeout().toMillis()) {
            // The peer is reachable, so the unacknowledged message was lost. Resend it without backoff.
            repeat(sent, 0);
        }
        schedule();
    }

    void acknowledged(SyncAck<K, D> ack) {
        InFlight<K, D> sent = inFlight;
        if (sent == null || sent.sequence() != ack.sequence()) {
            return;
        }
        if (ack.unreadable()) {
            failed(sent, true);
            return;
        }
        inFlight = null;
        quarantine.taken(clients(sent.updates().stream().filter(update -> !(update instanceof Reference))));
        for (RecordUpdate<K, D> update : sent.updates()) {
            holds(update);
        }
        for (RecordRequest request : ack.wants()) {
            if (request.held() == null) {
                held.remove(request.client());
            } else {
                held.put(request.client(), request.held());
            }
            dirty.putIfAbsent(request.client(), outbox.nowMillis());
        }
        schedule();
    }

    /** Discards all state because the peer is down or has restarted. */
    void reset() {
        dirty.clear();
        chunks.clear();
        parts.clear();
        held.clear();
        quarantine.reset();
        wanted = Buckets.NONE;
        inFlight = null;
        scheduled = false;
        outbox.cancel(peer);
    }

    /** Resends a message whose acknowledgement timed out. */
    void overdue(long sequence) {
        InFlight<K, D> sent = inFlight;
        if (sent != null && sent.sequence() == sequence) {
            repeat(sent, sent.attempts() + 1);
        }
    }

    private void repeat(InFlight<K, D> sent, int attempts) {
        if (sent.sent() >= SENT_MAX && !sent.updates().isEmpty()) {
            failed(sent, false);
        } else {
            send(sent.again(attempts));
        }
    }

    void unsendable(DistroMessage<K, D> message) {
        InFlight<K, D> sent = inFlight;
        if (sent != null && sent.message() == message) {
            failed(sent, true);
        }
    }

    /**
     * Resends a failed message's records in smaller messages. Buckets then carry only references, and the peer requests
     * the records it lacks.
     *
     * @param certain true for a definite failure, false for a timeout
     */
    private void failed(InFlight<K, D> sent, boolean certain) {
        inFlight = null;
        List<ClientId> clients = sent.message() instanceof BucketSync<K, D> buckets
                ? sendAsReferences(buckets)
                : clients(sent.updates().stream());
        chunks.removeIf(chunk -> clients.contains(chunk.client()));
        clients.forEach(held::remove);
        if (!clients.isEmpty()) {
            RecordUpdate<K, D> first = sent.updates().get(0);
            boolean alone = clients(sent.updates().stream()).size() == 1;
            boolean tombstone = sent.updates().stream()
                    .anyMatch(update -> update.client().equals(clients.get(0)) && isTombstone(update));
            isolate(clients, certain && alone ? first.version() : null, tombstone);
        }
        schedule();
    }

    private void isolate(List<ClientId> clients, @Nullable Version version, boolean tombstone) {
        ClientId blamed = quarantine.failed(clients, version, tombstone, outbox.nowMillis());
        if (blamed != null) {
            outbox.setAside(peer, blamed);
        }
    }

    /**
     * Requeues buckets with references for their live records; returns the tombstoned clients, which have no reference.
     */
    private List<ClientId> sendAsReferences(BucketSync<K, D> buckets) {
        List<ClientId> gone = new ArrayList<>();
        for (BucketPart<K, D> part : buckets.parts()) {
            Map<Boolean, List<RecordUpdate<K, D>>> whole = part.updates().stream()
                    .filter(Whole.class::isInstance)
                    .collect(Collectors.partitioningBy(update -> !isTombstone(update)));
            List<ClientId> living = clients(whole.getOrDefault(true, List.of()).stream());
            if (!living.isEmpty()) {
                quarantine.sendAsReferences(living);
                wanted = wanted.with(part.bucket());
            }
            gone.addAll(clients(whole.getOrDefault(false, List.of()).stream()));
        }
        return gone;
    }

    private static boolean isTombstone(RecordUpdate<?, ?> update) {
        return update instanceof Whole<?, ?> whole && whole.record().isTombstone();
    }

    private static <K, D> List<ClientId> clients(Stream<RecordUpdate<K, D>> updates) {
        return updates.map(RecordUpdate::client).distinct().toList();
    }

    /** Sends the next message unless one is in flight. */
    void flush() {
        scheduled = false;
        if (inFlight != null) {
            return;
        }
        boolean changes = !dirty.isEmpty() || !chunks.isEmpty();
        boolean buckets = !wanted.isEmpty() || !parts.isEmpty();
        List<ClientId> apart = quarantine.next(changes || buckets);
        if (apart != null) {
            List<ClientId> left = new ArrayList<>(apart);
            sendChanges(left.iterator(), client -> false);
            quarantine.sendApart(left);
            schedule();
        } else if (buckets && (bucketsNext || !changes)) {
            bucketsNext = false;
            sendBuckets();
        } else if (changes) {
            bucketsNext = true;
            sendChanges(dirty.keySet().iterator(), quarantine::takesOver);
            // If all changed records were dropped meanwhile, nothing was sent and buckets may still be queued.
            schedule();
        }
    }

    /** The number of changes that the peer has not acknowledged. */
    int waiting() {
        return dirty.size()
                + quarantine.waiting().size()
                + (inFlight == null ? 0 : inFlight.updates().size());
    }

    /** The number of quarantined records. */
    int setAside() {
        return quarantine.size();
    }

    /** Ends the quarantine of clients that have left or that another node replicates now. */
    void pruneQuarantine() {
        quarantine.prune(outbox::replicated, client -> outbox.known(client) != null);
    }

    /** The age of the oldest unacknowledged change. */
    long lagMillis() {
        long since = inFlight == null ? Long.MAX_VALUE : inFlight.sinceMillis();
        if (!dirty.isEmpty()) {
            since = Math.min(since, dirty.values().iterator().next());
        }
        return since == Long.MAX_VALUE ? 0 : outbox.nowMillis() - since;
    }

    /** Returns the buckets to exclude from the next digest because they have pending changes. */
    Buckets busyForDigest() {
        List<ClientId> pending = new ArrayList<>(dirty.keySet());
        pending.addAll(quarantine.waiting());
        chunks.forEach(chunk -> pending.add(chunk.client()));
        if (inFlight != null) {
            inFlight.updates().forEach(update -> pending.add(update.client()));
        }
        Buckets busy = Buckets.of(pending);
        for (int bucket = 0; bucket < Buckets.COUNT; bucket++) {
            busyDigests[bucket] = busy.has(bucket) ? busyDigests[bucket] + 1 : 0;
            if (busyDigests[bucket] > BUSY_DIGESTS_MAX) {
                busy = busy.without(bucket);
            }
        }
        return busy;
    }

    /**
     * Sends queued chunks and changed records.
     *
     * @param changed the clients to send; handled ones are removed
     * @param elsewhere selects clients to skip because they are sent separately
     */
    private void sendChanges(Iterator<ClientId> changed, Predicate<ClientId> elsewhere) {
        Batch batch = new Batch();
        while (!chunks.isEmpty() && batch.takes(chunks.getFirst())) {
            chunks.removeFirst();
        }
        long sinceMillis =
                dirty.isEmpty() ? outbox.nowMillis() : dirty.values().iterator().next();
        while (chunks.isEmpty() && changed.hasNext()) {
            ClientId client = changed.next();
            DistroRecord<D> record = outbox.known(client);
            if (record == null || quarantine.holds(record, outbox.nowMillis()) || elsewhere.test(client)) {
                changed.remove();
                continue;
            }
            List<RecordUpdate<K, D>> updates = outbox.updatesOf(record, held.get(client));
            if (updates.isEmpty()) {
                changed.remove();
                isolate(List.of(client), record.version(), record.isTombstone());
                continue;
            }
            if (!batch.takes(updates.get(0))) {
                break;
            }
            changed.remove();
            for (RecordUpdate<K, D> update : updates.subList(1, updates.size())) {
                if (!chunks.isEmpty() || !batch.takes(update)) {
                    chunks.addLast(update);
                }
            }
        }
        if (!batch.updates.isEmpty()) {
            long sequence = nextSequence++;
            send(new InFlight<>(outbox.sync(sequence, batch.updates), sequence, batch.updates, sinceMillis, 0, 1));
        }
    }

    private void sendBuckets() {
        Batch batch = new Batch();
        Buckets empty = Buckets.NONE;
        List<BucketPart<K, D>> sent = new ArrayList<>();
        // Take the time before reading the buckets, so that every later write has a greater version.
        long asOf = outbox.freshTime();
        while (true) {
            if (parts.isEmpty()) {
                int bucket = first(wanted);
                if (bucket < 0) {
                    break;
                }
                wanted = wanted.without(bucket);
                List<BucketPart<K, D>> of = outbox.bucket(bucket, asOf, withOrphans, quarantine);
                if (of.isEmpty()) {
                    empty = empty.with(bucket);
                    continue;
                }
                parts.addAll(of);
            }
            BucketPart<K, D> part = parts.getFirst();
            if (!batch.takes(part.updates())) {
                break;
            }
            sent.add(parts.removeFirst());
        }
        if (!sent.isEmpty() || !empty.isEmpty()) {
            long sequence = nextSequence++;
            BucketSync<K, D> message = outbox.bucketSync(sequence, asOf, empty, sent);
            send(new InFlight<>(message, sequence, batch.updates, outbox.nowMillis(), 0, 1));
        }
    }

    private static int first(Buckets buckets) {
        for (int bucket = 0; bucket < Buckets.COUNT; bucket++) {
            if (buckets.has(bucket)) {
                return bucket;
            }
        }
        return -1;
    }

    private void send(InFlight<K, D> message) {
        inFlight = message;
        lastSentMillis = outbox.nowMillis();
        long factor = Math.min(1L << Math.min(message.attempts(), 10), BACK_OFF_MAX);
        // Schedule the timeout first, so that a failed send is retried too.
        outbox.remind(peer, message.sequence(), factor);
        outbox.send(peer, message.message());
    }

    private void schedule() {
        if (!scheduled
                && inFlight == null
                && (!dirty.isEmpty()
                        || !chunks.isEmpty()
                        || !wanted.isEmpty()
                        || !parts.isEmpty()
                        || !quarantine.waiting().isEmpty())) {
            long waitMillis = lastSentMillis + outbox.gatherMillis() - outbox.nowMillis();
            scheduled = true;
            outbox.flushAfter(peer, Duration.ofMillis(Math.max(0, waitMillis)));
        }
    }

    private void holds(RecordUpdate<K, D> update) {
        boolean whole = update instanceof Whole<K, D> record && outbox.updates().isLarge(record.record());
        boolean lastChunk = update instanceof Chunk<K, D> chunk && chunk.index() == chunk.count() - 1;
        if (whole || lastChunk) {
            held.put(update.client(), update.version());
        } else if (update instanceof Whole<K, D>) {
            held.remove(update.client());
        }
    }

    /** The updates of one message. */
    private final class Batch {
        private final List<RecordUpdate<K, D>> updates = new ArrayList<>();
        private int bytes;

        boolean takes(RecordUpdate<K, D> update) {
            return takes(List.of(update));
        }

        /** Adds all updates or none. An empty batch accepts any size. */
        boolean takes(List<RecordUpdate<K, D>> more) {
            int needed = more.stream().mapToInt(outbox.updates()::bytes).sum();
            if (!updates.isEmpty() && !outbox.updates().fits(updates.size() + more.size(), bytes + needed)) {
                return false;
            }
            updates.addAll(more);
            bytes += needed;
            return true;
        }
    }
}
