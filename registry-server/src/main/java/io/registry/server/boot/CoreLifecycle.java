package io.registry.server.boot;

import io.registry.server.audit.AuditLog;
import io.registry.server.cluster.Replication;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.service.EmptyServiceSweep;
import io.registry.server.core.service.OverrideWatch;
import io.registry.server.diagnostics.ProblemWatch;
import io.registry.server.storage.NodeIdentity;
import io.registry.server.storage.WarmRestart;
import io.registry.server.udp.UdpEndpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/** Starts the core before any port opens, and stops it when all are closed. */
final class CoreLifecycle implements SmartLifecycle {

    /** Before every port; {@link ServingLifecycle} comes after all of them. */
    static final int PHASE = 0;

    /** A million instances take some seconds. */
    private static final Duration SNAPSHOT_WITHIN = Duration.ofSeconds(15);

    private static final Duration CLOSED_WITHIN = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(CoreLifecycle.class);

    private final WarmRestart warm;
    private final Replication replication;
    private final HttpSubscriptions http;
    private final UdpEndpoint udp;
    private final EmptyServiceSweep sweep;
    private final OverrideWatch overrides;
    private final PersistentLog log;
    private final AuditLog recorder;
    private final ProblemWatch problems;
    private final NodeIdentity node;
    private final NodeThreads threads;
    private volatile CompletableFuture<@Nullable Void> loaded = new CompletableFuture<>();
    private volatile boolean running;

    CoreLifecycle(
            WarmRestart warm,
            Replication replication,
            HttpSubscriptions http,
            UdpEndpoint udp,
            EmptyServiceSweep sweep,
            OverrideWatch overrides,
            PersistentLog log,
            AuditLog recorder,
            ProblemWatch problems,
            NodeIdentity node,
            NodeThreads threads) {
        this.warm = warm;
        this.replication = replication;
        this.http = http;
        this.udp = udp;
        this.sweep = sweep;
        this.overrides = overrides;
        this.log = log;
        this.recorder = recorder;
        this.problems = problems;
        this.node = node;
        this.threads = threads;
    }

    @Override
    public void start() {
        try {
            recorder.start("incarnation " + node.incarnation());
            LOG.info("persistent log: {}", log.describe());
            loaded = log.start();
            replication.keep(warm.load());
            udp.open();
            threads.udp().execute(udp::receive);
            http.start();
            sweep.start();
            overrides.start();
            problems.start();
            running = true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until what is kept, and what other members know, has been loaded; that has gone on while the ports opened. */
    void awaitLoaded() {
        try {
            loaded.join();
        } catch (CompletionException e) {
            throw StartupException.because(e.getCause() == null ? e : e.getCause());
        }
        replication.awaitReady();
    }

    @Override
    public void stop() {
        running = false;
        StopSteps steps = new StopSteps(threads.stopping());
        steps.run("keep the ephemeral instances", SNAPSHOT_WITHIN, warm::writeNow);
        steps.run("close the UDP socket", CLOSED_WITHIN, this::closeSocket);
        steps.run("close the log", CLOSED_WITHIN, log::close);
        steps.run("close the flight recorder", CLOSED_WITHIN, recorder::close);
        threads.close();
    }

    private void closeSocket() {
        try {
            udp.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
