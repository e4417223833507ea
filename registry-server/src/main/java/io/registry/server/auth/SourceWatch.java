package io.registry.server.auth;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.storage.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes a {@link LoginSource}, and says which expired credentials could not be renewed because of its outage. Only the
 * probes count, so no caller can feign an outage. A file carries the beginning of an outage over a restart.
 *
 * <p>For a member that has restarted, the outage began at its last contact. One without a record of a contact cannot
 * verify JWTs, and accepts any directory login that expired within the grace. A directory also counts as down if it is
 * too slow for a login, or refuses the password of the bind account.
 *
 * <p><b>Threading</b>: one thread probes; any thread reads.
 */
public final class SourceWatch {

    private static final Logger LOG = LoggerFactory.getLogger(SourceWatch.class);

    /** With {@link #SILENCE}, no longer than a login is accepted beyond its reported life. */
    private static final Duration PROBE_EVERY_MAX = Duration.ofSeconds(10);

    /** A probe that takes longer counts as an outage, whatever the source's timeout is. */
    public static final Duration SILENCE = Duration.ofSeconds(5);

    /** How long clients have to renew their credentials after an outage. */
    private static final Duration RECOVERY = Duration.ofMinutes(1);

    private final LoginSource source;
    private final Duration every;
    private final Duration grace;
    private final Path file;
    private final LongSupplier wallMillis;

    /** Whatever has expired by then could have been renewed; 0 if the source was never reached. */
    private volatile long renewableMillis;

    /** The first probe that succeeds from then on ends the outage; 0 once it has. */
    private volatile long recoveredMillis;

    private volatile long silentFromMillis = Long.MAX_VALUE;
    private volatile @Nullable String failure;
    private boolean saveFailed;

    public SourceWatch(
            LoginSource source, Duration sessionLife, Duration grace, Path dataDir, LongSupplier wallMillis) {
        this.source = source;
        this.every = Collections.min(List.of(PROBE_EVERY_MAX, sessionLife.dividedBy(10)));
        this.grace = grace;
        this.file = dataDir.resolve(source.name() + "-last-contact");
        this.wallMillis = wallMillis;
    }

    public LoginSource source() {
        return source;
    }

    /** Starts the probes. The result completes with the first. */
    public CompletableFuture<?> start(ScheduledExecutorService thread) {
        CompletableFuture<?> first = CompletableFuture.runAsync(this::probe, thread);
        var unused =
                thread.scheduleWithFixedDelay(this::probe, every.toMillis(), every.toMillis(), TimeUnit.MILLISECONDS);
        return first;
    }

    void probe() {
        String memo = renewableMillis == 0 && failure == null ? load() : "";
        silentFromMillis = wallMillis.getAsLong() + SILENCE.toMillis();
        try {
            reached(source.probe());
        } catch (IOException | RuntimeException e) {
            if (!memo.isEmpty()) {
                source.recall(memo);
            }
            failure = String.valueOf(e.getMessage());
        }
    }

    private void reached(String memo) {
        long now = wallMillis.getAsLong();
        if (failure != null) {
            recoveredMillis = now + RECOVERY.toMillis();
        } else if (now >= recoveredMillis) {
            renewableMillis = now;
            recoveredMillis = 0;
        }
        failure = null;
        silentFromMillis = Long.MAX_VALUE;
        save(memo);
    }

    private void save(String memo) {
        try {
            AtomicFile.write(file, (renewableMillis + "\n" + memo).getBytes(StandardCharsets.UTF_8));
            saveFailed = false;
        } catch (IOException e) {
            if (!saveFailed) {
                LOG.warn("last contact with a login source not saved: file={} cause={}", file, e.toString());
            }
            saveFailed = true;
        }
    }

    /** Returns the saved memo, unless it is older than the grace: its keys may have been withdrawn since. */
    private String load() {
        try {
            if (Files.exists(file)) {
                String[] saved = Files.readString(file).split("\n", 2);
                renewableMillis = Long.parseLong(saved[0]);
                return saved.length == 2 && isWithinGrace(renewableMillis) ? saved[1] : "";
            }
        } catch (IOException | NumberFormatException e) {
            LOG.warn(
                    "last contact with a login source ignored: file={} cause={}",
                    file,
                    UntrustedText.sanitize(e.toString()));
        }
        return "";
    }

    private boolean isWithinGrace(long sinceMillis) {
        return sinceMillis > wallMillis.getAsLong() - grace.toMillis();
    }

    public boolean isDown() {
        return failure != null || wallMillis.getAsLong() >= silentFromMillis;
    }

    /** Returns whether a credential that ends then is still good for the calls of a client. */
    boolean covers(long endMillis) {
        return (isDown() || recoveredMillis != 0) && endMillis > renewableMillis && isWithinGrace(endMillis);
    }

    public void problems(Consumer<Problem> found) {
        if (isDown()) {
            found.accept(Reason.LOGIN_SOURCE_DOWN.critical(
                    source.status().address(), Map.of("cause", Objects.requireNonNullElse(failure, "no response"))));
        }
    }
}
