package io.registry.client.redo;

import io.registry.client.grpc.GrpcConnection;
import io.registry.client.runtime.ClientLoop;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.PayloadDecoder;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.Ack;
import io.registry.proto.payload.ClientRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One item of desired state: a service's registrations, a subscription, a watch or a read of configuration.
 *
 * <p>Each change creates a new version. An acknowledgement is valid only for the connection on which it arrived.
 *
 * <p><b>Threading</b>: for the client loop. Any thread may read what the status needs: {@link #subject}, {@link
 * #isWantedBy}, {@link #satisfied} and {@link #refusal}.
 */
public abstract class RedoEntry {

    private record Waiter(long version, CompletableFuture<Void> future) {}

    private final List<Waiter> waiters = new ArrayList<>();

    /** The key in the {@link RedoService}; null until the entry is added. */
    @Nullable
    Object key;

    volatile long wanted;
    volatile long acknowledged = -1;
    long sentVersion = -1;
    boolean inFlight;

    /** The connection of {@link #acknowledged}; null before the first acknowledgement. */
    volatile @Nullable GrpcConnection acknowledgedOn;

    /** The connection of the last request, for which the server may hold state. */
    @Nullable
    GrpcConnection sentOn;

    /** The connection on which a request went unanswered and may have taken effect. */
    @Nullable
    GrpcConnection unansweredOn;

    /** The connection on which {@link #refusedVersion} was rejected. */
    @Nullable
    GrpcConnection refusedOn;

    long refusedVersion = -1;

    /** The number of rejections since the last acknowledgement. */
    int refusals;

    /** When the desired state last changed. */
    long changedMillis;

    /** When to retry a rejected request on the same connection. */
    long againMillis;

    /** Fires at {@link #againMillis}. */
    ClientLoop.Timer retry = () -> {};

    private volatile @Nullable String refusal;

    /** Describes the entry for logs and the status. */
    public abstract String subject();

    /** Returns the send order on a new connection, lowest first. */
    abstract int order();

    /** Whether the desired state is empty. */
    abstract boolean unwanted();

    /** Returns the next request towards the desired state. */
    abstract ClientRequest request();

    /** Decodes the outcome of the last {@link #request()}. */
    Ack acknowledgement(Envelope answer) throws MalformedBodyException {
        return PayloadDecoder.decodeAck(answer);
    }

    /** Whether the server knows the request. If not, the entry waits for another connection. */
    boolean isUnderstoodOn(GrpcConnection connection) {
        return true;
    }

    /** Whether a response shows that the server accepts naming requests, which starts its probation. */
    boolean isNaming() {
        return true;
    }

    /** Whether a request leaves state on the server, which must be removed once the entry is unwanted. */
    boolean leavesState() {
        return true;
    }

    /** Handles a successful response to the last {@link #request()}. */
    abstract void accepted(GrpcConnection connection, Envelope answer);

    /** Whether a server may retain this entry's state after its connection closes. */
    boolean outlivesItsConnection() {
        return false;
    }

    /** Completes the last {@link #request()}; returns whether it was an intermediate step that another must follow. */
    boolean wasStep() {
        return false;
    }

    /** Called when the last {@link #request()} was rejected and had no effect. */
    void untaken() {}

    /** Protects the content of the last {@link #request()} from a later {@link #revert()}. */
    void stays() {}

    /**
     * Reverts a rejected change whose caller receives the error. Earlier changes and deregistrations remain.
     *
     * @return whether the desired state changed
     */
    abstract boolean revert();

    /** Whether the desired state equals the last acknowledged one. */
    boolean isAcknowledged() {
        return false;
    }

    /** Returns why the server rejects this entry, or null. */
    public final @Nullable String refusal() {
        return refusal;
    }

    void refuse(@Nullable String text) {
        refusal = text;
    }

    /** Starts a new version of the desired state. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the loop writes
    void changed() {
        wanted++;
    }

    /** Whether the entry counts in the status of one of the naming services that share it. */
    public abstract boolean isWantedBy(Object owner);

    /** Whether the desired state is non-empty. An empty entry may still have a removal to send. */
    public final boolean isWanted() {
        return !unwanted();
    }

    /** Whether the current version was acknowledged on the connection. */
    public final boolean satisfied(@Nullable GrpcConnection connection) {
        return connection != null && acknowledgedOn == connection && acknowledged == wanted;
    }

    /** Whether any caller is still waiting. */
    final boolean isAwaited() {
        return !waiters.isEmpty() && waiters.stream().anyMatch(waiter -> !waiter.future.isDone());
    }

    /** Returns a future that completes when the current version is acknowledged. */
    final CompletableFuture<Void> await() {
        waiters.removeIf(waiter -> waiter.future.isDone());
        CompletableFuture<Void> future = new CompletableFuture<>();
        waiters.add(new Waiter(wanted, future));
        return future;
    }

    /** Removes and returns the pending futures for versions up to the given one. */
    final List<CompletableFuture<Void>> take(long version) {
        List<CompletableFuture<Void>> taken = new ArrayList<>();
        waiters.removeIf(waiter -> {
            boolean due = waiter.version <= version;
            if (due && !waiter.future.isDone()) {
                taken.add(waiter.future);
            }
            return due;
        });
        return taken;
    }
}
