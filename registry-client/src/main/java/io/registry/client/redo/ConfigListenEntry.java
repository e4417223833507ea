package io.registry.client.redo;

import io.registry.api.listen.ConfigOutcome;
import io.registry.client.grpc.GrpcConnection;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.ServerDecoder;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.Ack;
import io.registry.proto.payload.ClientRequest;
import io.registry.proto.payload.ConfigRequest;
import io.registry.proto.payload.ConfigRequest.Entry;
import io.registry.proto.payload.ServerAnswer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * All configuration subscriptions of a connection, sent in batches. Each carries the MD5 of the client's text, and the
 * server answers with those that differ, so sending one again repairs any missed change. Each also carries
 * what the listeners have made of that text.
 *
 * <p><b>Threading</b>: for the client loop, but for the methods that say otherwise.
 */
public final class ConfigListenEntry extends ConfigRedoEntry {

    /** A third of what nacos-client sends; with the longest names and reasons, less than 2 MB. */
    private static final int BATCH_MAX = 1_000;

    /** What the entries are compared for. */
    public interface Comparer {

        /** Called before the last request that is due. Returns whether its response is to cover all subscriptions. */
        boolean asksForAll();

        /** Receives the response to a request with some entries, and whether that has asked for all. */
        void compared(GrpcConnection connection, List<Entry> sent, ServerAnswer.StaleConfigs answer, boolean all);
    }

    private final Comparer comparer;

    /** What the server is to know of each subscribed entry. */
    private final Map<Entry, ConfigRequest.Known> subscribed = new LinkedHashMap<>();

    private final Map<Entry, GrpcConnection> acknowledgedKeys = new ConcurrentHashMap<>();
    private final Set<Entry> toListen = new LinkedHashSet<>();
    private final Set<Entry> toCancel = new LinkedHashSet<>();

    /** The connection that {@link #toListen} and {@link #toCancel} refer to. */
    private @Nullable GrpcConnection connection;

    /** The entries of the last request, until it succeeds. */
    private List<Entry> batch = List.of();

    private boolean batchListens;
    private boolean batchAsksForAll;
    private ServerAnswer.@Nullable StaleConfigs decoded;

    /** The entries of the request that {@link #refusal()} is about. */
    private volatile Set<Entry> refused = Set.of();

    public ConfigListenEntry(Comparer comparer) {
        this.comparer = comparer;
    }

    /** Subscribes to an entry, or has it compared again. */
    public void put(Entry key, String md5, ConfigOutcome outcome) {
        subscribed.put(key, known(key, md5, outcome));
        enqueue(key);
    }

    /** Returns whether an entry is subscribed, but with another MD5 or outcome. */
    public boolean differs(Entry key, String md5, ConfigOutcome outcome) {
        return contains(key) && !known(key, md5, outcome).equals(subscribed.get(key));
    }

    private static ConfigRequest.Known known(Entry key, String md5, ConfigOutcome outcome) {
        String state = outcome.state().name().toLowerCase(Locale.ROOT).replace('_', '-');
        return new ConfigRequest.Known(key, md5, state, outcome.reason());
    }

    /** Unsubscribes; returns whether that is a change. */
    public boolean remove(Entry key) {
        if (subscribed.remove(key) == null) {
            return false;
        }
        acknowledgedKeys.remove(key);
        enqueue(key);
        return true;
    }

    public boolean contains(Entry key) {
        return subscribed.containsKey(key);
    }

    public int size() {
        return subscribed.size();
    }

    /** Whether the server has the subscription. Thread-safe. */
    public boolean isAcknowledged(Entry key, @Nullable GrpcConnection on) {
        return on != null && acknowledgedKeys.get(key) == on;
    }

    /** Returns why the server has rejected the batch with this subscription, or null. Thread-safe. */
    public @Nullable String refusal(Entry key) {
        return refused.contains(key) ? refusal() : null;
    }

    @Override
    void refuse(@Nullable String text) {
        refused = text == null ? Set.of() : Set.copyOf(batch);
        super.refuse(text);
    }

    private void enqueue(Entry key) {
        boolean listens = subscribed.containsKey(key);
        (listens ? toListen : toCancel).add(key);
        (listens ? toCancel : toListen).remove(key);
    }

    @Override
    public String subject() {
        return "configuration subscriptions";
    }

    @Override
    int order() {
        return 3;
    }

    @Override
    boolean unwanted() {
        return subscribed.isEmpty();
    }

    @Override
    ClientRequest request() {
        batch.forEach(this::enqueue);
        if (connection != sentOn) {
            connection = sentOn;
            toCancel.clear();
            toListen.addAll(subscribed.keySet());
        }
        batchListens = !toListen.isEmpty();
        Set<Entry> due = batchListens ? toListen : toCancel;
        batch = due.stream().limit(BATCH_MAX).toList();
        batch.forEach(due::remove);
        batchAsksForAll = batchListens && toListen.isEmpty() && comparer.asksForAll();
        return new ConfigRequest.Listen(
                batchListens,
                batch.stream()
                        .map(key -> subscribed.getOrDefault(key, new ConfigRequest.Known(key, "")))
                        .toList(),
                batchAsksForAll);
    }

    @Override
    Ack acknowledgement(Envelope answer) throws MalformedBodyException {
        ServerAnswer.StaleConfigs read = ServerDecoder.staleConfigs(answer);
        decoded = read;
        return read.ack();
    }

    @Override
    void accepted(GrpcConnection on, Envelope answer) {
        List<Entry> listened = batchListens ? batch : List.of();
        batch = List.of();
        if (!toListen.isEmpty() || !toCancel.isEmpty()) {
            changed();
        }
        listened.stream().filter(this::contains).forEach(key -> acknowledgedKeys.put(key, on));
        ServerAnswer.StaleConfigs read = decoded;
        decoded = null;
        if (read != null && !listened.isEmpty()) {
            comparer.compared(on, listened, read, batchAsksForAll);
        }
    }

    /** Never reverts: the caller that is told of a rejection removes its own listener. */
    @Override
    boolean revert() {
        return false;
    }
}
