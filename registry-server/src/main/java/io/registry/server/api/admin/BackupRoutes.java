package io.registry.server.api.admin;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.model.Fault;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.http.Access;
import io.registry.server.http.Audit;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.RouteGroup;
import io.registry.server.http.Routes;
import io.registry.server.storage.BackupCounts;
import io.registry.server.storage.BackupFile;
import io.registry.server.storage.BackupSource;
import io.registry.server.storage.PrivateFiles;
import io.registry.server.storage.Restore;
import io.registry.server.storage.RestoreLimit;
import io.registry.server.storage.UnusableBackupException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports all persistent state as one file, and restores it. One call runs at a time, so
 * transfers hold at most one thread. An upload goes to a temporary file first.
 */
final class BackupRoutes {

    private static final Logger LOG = LoggerFactory.getLogger(BackupRoutes.class);
    private static final String FILE_TYPE = "application/octet-stream";

    private static final Param.Given<Boolean> ALLOW_STALE = Param.bool(
                    "allowStale", "Export even if this member may lack acknowledged changes.")
            .orElse(false);

    private static final Param.Given<Boolean> CONFIRMED = Param.bool(
                    "confirmed", "Restore into a cluster that is in use, which brings back what was removed since.")
            .orElse(false);

    /** The deadline for one upload or download. */
    private static final Duration TRANSFER_MAX = Duration.ofMinutes(10);

    /** A caller's next request can arrive before the previous thread has released the permit. */
    private static final Duration TURN_WITHIN = Duration.ofMillis(500);

    private static final int CHUNK = 1 << 16;

    record Progress(long done, long total) {}

    record Summary(
            long changes,
            long services,
            long instances,
            long overrides,
            long namespaces,
            long switches,
            long users,
            long tokens,
            long grayReleases,
            String checksum) {}

    private final PersistentLog log;
    private final PersistentStore store;
    private final Restore restore;
    private final Readiness readiness;
    private final Source source;
    private final LongSupplier nanos;
    private final Place place;

    private final Semaphore turn = new Semaphore(1);

    /** Supplies the origin and time of a new backup. Must be thread-safe. */
    @FunctionalInterface
    public interface Source {
        BackupSource now();
    }

    /**
     * Where an upload is stored during a restore.
     *
     * @param reserveBytes the disk space that must stay free
     */
    public record Place(Path directory, long reserveBytes, RestoreLimit limit) {}

    /**
     * Creates the routes.
     *
     * @param nanos a monotonic clock
     */
    BackupRoutes(
            PersistentLog log,
            PersistentStore store,
            Restore restore,
            Readiness readiness,
            Source source,
            LongSupplier nanos,
            Place place) {
        this.log = log;
        this.store = store;
        this.restore = restore;
        this.readiness = readiness;
        this.source = source;
        this.nanos = nanos;
        this.place = place;
    }

    void addTo(Routes routes) {
        RouteGroup group = routes.under("/v3/admin/core/ops", Access.ADMINISTER);
        group.with(Access.ADMINISTER.audited(Audit.ALWAYS)).get("/backup", exportOperation());
        group.with(Access.CHANGE_ACCOUNTS).post("/restore", restoreOperation());
        group.get("/restore", progressOperation().costing(Cost.SMALL));
    }

    private Operation exportOperation() {
        return Operation.stream("Downloads a backup of all persistent state.", this::export)
                .params(ALLOW_STALE)
                .returnsFile(FILE_TYPE);
    }

    private @Nullable Response export(HttpServletRequest request, HttpServletResponse response) throws IOException {
        boolean allowStale = Params.parse(request.getQueryString(), new byte[0]).get(ALLOW_STALE);
        if (!readiness.isServing()) {
            throw readiness.refusal();
        }
        return exclusively(() -> download(allowStale ? store.state() : currentState(), response));
    }

    private Operation progressOperation() {
        return Operation.of("Returns the progress of a restore, in changes.", call -> progress())
                .returns(Progress.class);
    }

    private Response progress() {
        Restore.Progress progress = restore.progress();
        return RecordJson.success(new Progress(progress.done(), progress.total()));
    }

    private interface Step {
        @Nullable
        Response run() throws IOException;
    }

    private @Nullable Response exclusively(Step step) throws IOException {
        if (!awaitTurn()) {
            throw new RegistryException(
                    ErrorCode.OVERLOADED, "a backup or a restore is in progress (expected: one at a time)");
        }
        try {
            return step.run();
        } finally {
            turn.release();
        }
    }

    private boolean awaitTurn() {
        try {
            return turn.tryAcquire(TURN_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private PersistentState currentState() {
        try {
            return HttpCall.await(log.catchUp().thenApply(current -> store.state()), "backup");
        } catch (RegistryException e) {
            throw new RegistryException(
                    ErrorCode.NOT_READY,
                    "a backup of this member could lack acknowledged changes: " + e.getMessage()
                            + " (expected: a member that has caught up, or " + ALLOW_STALE.name()
                            + "=true, which is --allow-stale in the backup command)");
        }
    }

    private @Nullable Response download(PersistentState state, HttpServletResponse response) throws IOException {
        BackupSource origin = source.now();
        response.setStatus(200);
        response.setContentType(FILE_TYPE);
        response.setHeader(
                "Content-Disposition", "attachment; filename=\"registry-" + origin.madeMillis() + ".backup\"");
        long stateBytes = BackupFile.stateBytes(state);
        response.setContentLengthLong(BackupFile.length(origin, stateBytes));
        BackupFile.write(origin, state, stateBytes, new DeadlineStream(response.getOutputStream(), deadline()));
        LOG.info("backup sent: services={}", state.services().size());
        return null;
    }

    private Operation restoreOperation() {
        return Operation.stream(
                        "Restores a backup into a new registry, or after a confirmation into its own.", this::restore)
                .params(CONFIRMED)
                .upload(FILE_TYPE)
                .returns(Summary.class);
    }

    private @Nullable Response restore(HttpServletRequest request, HttpServletResponse response) throws IOException {
        boolean confirmed = Params.parse(request.getQueryString(), new byte[0]).get(CONFIRMED);
        if (!readiness.isServing() && readiness.phase() != Readiness.Phase.AWAITING_RESTORE) {
            throw readiness.refusal();
        }
        return exclusively(() -> upload(request, confirmed));
    }

    private @Nullable Response upload(HttpServletRequest request, boolean confirmed) throws IOException {
        restore.begin();
        long length = request.getContentLengthLong();
        if (length < 0) {
            throw Fault.BAD_PARAMETER.error(
                    "Content-Length: missing (expected: the bytes of the backup)", "Content-Length");
        }
        if (length > place.limit().fileBytes()) {
            return tooLarge(length + " bytes", place.limit().fileBytes());
        }
        long room = Files.getFileStore(place.directory()).getUsableSpace();
        if (room < length + place.reserveBytes()) {
            throw new RegistryException(
                    ErrorCode.STORAGE,
                    "bytes left on the disk: " + room + " (expected: " + length + " and a reserve of "
                            + place.reserveBytes() + ")");
        }
        Path file = place.directory().resolve("restore.tmp");
        try {
            receive(request.getInputStream(), length, file);
            BackupFile backup = BackupFile.check(file, "backup");
            if (!place.limit().admits(length, backup.counts())) {
                return tooLarge(
                        "a state of " + backup.counts().heapBytes() + " bytes in memory",
                        place.limit().stateBytes());
            }
            LOG.info("restore begins: changes={} from={}", backup.counts().changes(), backup.source());
            restore.run(backup, readiness.awaitsRestore(), confirmed);
            LOG.info("restore is complete: changes={}", backup.counts().changes());
            LOG.warn("restore: {}", backup.revivalWarning());
            return RecordJson.success(summary(backup));
        } catch (UnusableBackupException e) {
            throw new RegistryException(ErrorCode.INVALID_PARAMETER, String.valueOf(e.getMessage()));
        } catch (SocketTimeoutException e) {
            return NacosDialect.V3.error(408, ErrorCode.INVALID_PARAMETER, "body did not arrive in time");
        } catch (RegistryException e) {
            LOG.warn("restore refused or unfinished: {}", e.getMessage());
            throw e;
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private void receive(InputStream in, long length, Path file) throws IOException {
        long deadline = deadline();
        try (OutputStream out = Channels.newOutputStream(PrivateFiles.create(file))) {
            byte[] chunk = new byte[CHUNK];
            long left = length;
            while (left > 0) {
                int count = in.read(chunk, 0, (int) Math.min(left, CHUNK));
                if (count < 0) {
                    break;
                }
                if (nanos.getAsLong() - deadline > 0) {
                    throw new SocketTimeoutException("restore: not here after " + TRANSFER_MAX);
                }
                out.write(chunk, 0, count);
                left -= count;
            }
        }
    }

    private long deadline() {
        return nanos.getAsLong() + TRANSFER_MAX.toNanos();
    }

    private static Response tooLarge(String size, long max) {
        return NacosDialect.V3.error(
                413,
                ErrorCode.INVALID_PARAMETER,
                "backup: " + size + " (expected: at most " + max + "; give this server the heap and the"
                        + " registry.limits.persistent-percent of the one that made it)");
    }

    private static Summary summary(BackupFile backup) {
        BackupCounts counts = backup.counts();
        return new Summary(
                counts.changes(),
                counts.services(),
                counts.instances(),
                counts.overrides(),
                counts.namespaces(),
                counts.switches(),
                counts.users(),
                counts.tokens(),
                counts.grayReleases(),
                backup.checksum());
    }

    /** Aborts a download that misses its deadline. */
    private final class DeadlineStream extends FilterOutputStream {

        private final long deadline;

        DeadlineStream(OutputStream out, long deadline) {
            super(out);
            this.deadline = deadline;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (nanos.getAsLong() - deadline > 0) {
                throw new InterruptedIOException("backup: not taken after " + TRANSFER_MAX);
            }
            out.write(bytes, offset, length);
        }
    }
}
