package io.registry.server.core.persistent;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.Fault;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects proposals that would grow the persistent state past its limit. Commands that do not grow it always pass, as
 * do signing keys and switches. Every member loads the whole state into memory at startup, so an oversized state could
 * never be shrunk again.
 *
 * <p>One application can fill the state with new entries or instances. So a twentieth above the limit is reserved for
 * what operators need: drains, traffic rules, accounts, and overrides that disable or set no metadata. Edits of what exists
 * get only half of it, because an application can also fill the state by lengthening that.
 *
 * <p>The limit is checked on proposal, never on apply: the content of a Raft log, snapshot or backup is accepted at any
 * size.
 *
 * <p>The same dry run keeps some commands out of the log if they have no effect: a repeated publication then costs no
 * disk, and a command above the cluster's {@link FeatureLevel} succeeds.
 *
 * <p>While the node awaits a restore, it rejects every proposal, because the restore would find that write in its way.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class BoundedLog extends ForwardingLog {

    /**
     * Changes nothing. Unlike a read, it also orders the answer after earlier writes whose outcome is still
     * unknown.
     */
    public static final PersistentCommand BARRIER =
            new NamingCommand.DropOverrides(new ServiceKey("public", "DEFAULT_GROUP", "barrier"), List.of());

    /** How far above the limit a command may take the state. */
    private enum Room {
        ADDITIONS(0, ""),
        EDITS(1, " with the reserve for edits"),
        OPERATORS(2, " with its whole reserve");

        final int fortieths;
        final String text;

        Room(int fortieths, String text) {
            this.fortieths = fortieths;
            this.text = text;
        }
    }

    private final PersistentStore store;
    private final long bytesMax;
    private final BooleanSupplier awaitsRestore;

    /** The bytes that pending proposals will add. */
    private final AtomicLong pendingBytes = new AtomicLong();

    /**
     * The creator of {@code log} starts and closes it.
     *
     * @param bytesMax the limit of the state's estimated heap size
     */
    public BoundedLog(PersistentLog log, PersistentStore store, long bytesMax, BooleanSupplier awaitsRestore) {
        super(log);
        this.awaitsRestore = awaitsRestore;
        this.store = store;
        this.bytesMax = bytesMax;
    }

    /**
     * {@inheritDoc}
     *
     * @throws RegistryException {@code OVER_LIMIT} if the state would exceed the limit; nothing is proposed
     */
    @Override
    public CompletionStage<CommandResult> propose(PersistentCommand command) {
        if (awaitsRestore.getAsBoolean()) {
            throw new RegistryException(
                    ErrorCode.NOT_READY, "server takes no write until it has its data, please try again later!");
        }
        if (command.ignoresSizeLimit()) {
            return log.propose(command);
        }
        PersistentStore.DryRun first = store.dryRun(command);
        if (first.edits() || !command.isSkippedWithoutEffect()) {
            return propose(command, first, () -> log.propose(command));
        }
        return log.inOrder(
                command,
                proposal -> log.propose(BARRIER).thenCompose(ordered -> {
                    PersistentStore.DryRun again = store.dryRun(command);
                    return again.edits()
                            ? propose(command, again, proposal)
                            : CompletableFuture.completedFuture(again.result());
                }));
    }

    private CompletionStage<CommandResult> propose(
            PersistentCommand command,
            PersistentStore.DryRun effect,
            Supplier<CompletionStage<CommandResult>> proposal) {
        long growth = effect.growth();
        if (growth <= 0) {
            return proposal.get();
        }
        long pending = pendingBytes.getAndAdd(growth);
        try {
            checkRoom(command, effect, pending);
            return proposal.get().whenComplete((done, failure) -> pendingBytes.addAndGet(-growth));
        } catch (RuntimeException e) {
            pendingBytes.addAndGet(-growth);
            throw e;
        }
    }

    @Override
    public void checkRoom(PersistentCommand command) {
        checkRoom(command, store.dryRun(command), pendingBytes.get());
    }

    private void checkRoom(PersistentCommand command, PersistentStore.DryRun effect, long pending) {
        Room room = roomOf(command, effect);
        long ceiling = bytesMax + bytesMax / 40 * room.fortieths;
        long present = store.bytes() + pending;
        long growth = effect.growth();
        if (growth > 0 && present + growth > ceiling) {
            throw Fault.MEMORY_FULL.error("bytes of persistent state: " + present + " and " + growth
                    + " more (expected: at most " + ceiling + ", a share of the heap" + room.text + ")");
        }
    }

    private Room roomOf(PersistentCommand command, PersistentStore.DryRun effect) {
        if (command instanceof TrafficCommand || command instanceof AccountCommand) {
            return Room.OPERATORS;
        }
        if (command instanceof NamingCommand.PutOverride put) {
            return roomOfOverride(put.override().enabled(), put.override().metadata());
        }
        if (command instanceof NamingCommand.PatchOverride patch) {
            return roomOfOverride(patch.patch().enabled(), patch.patch().metadata());
        }
        return isEdit(command, effect) ? Room.EDITS : Room.ADDITIONS;
    }

    /** Applications update the metadata of their own instances through overrides. */
    private static Room roomOfOverride(@Nullable Boolean enabled, @Nullable Map<String, String> metadata) {
        return Boolean.FALSE.equals(enabled) || metadata == null || metadata.isEmpty() ? Room.OPERATORS : Room.EDITS;
    }

    private boolean isEdit(PersistentCommand command, PersistentStore.DryRun effect) {
        PersistentState state = store.state();
        if (command instanceof ConfigCommand.PublishGray gray) {
            return state.configuration().containsKey(gray.key());
        }
        if (command instanceof NamingCommand.PutInstance put) {
            return state.service(put.service())
                    .instances()
                    .containsKey(put.instance().address());
        }
        return effect.newEntries() <= 0
                && !(command instanceof AdminCommand
                        || command instanceof NamingCommand.CreateService
                        || command instanceof NamingCommand.PutService
                        || command instanceof NamingCommand.PutCluster);
    }

    @Override
    public long stateBytesMax() {
        return bytesMax;
    }
}
