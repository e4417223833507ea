package io.registry.server.boot;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates, names and stops every thread of the node that no library owns. */
final class NodeThreads {

    private final ScheduledThreadPoolExecutor loop;
    private final ExecutorService disk;
    private final ScheduledThreadPoolExecutor audit;
    private final ExecutorService udp;
    private final ThreadPoolExecutor datagrams;
    private final ThreadPoolExecutor log;
    private final ThreadPoolExecutor memberNames;
    private final ThreadPoolExecutor checkNames;
    private final ThreadPoolExecutor slowNames;
    private final ThreadPoolExecutor httpReserve;
    private final ThreadPoolExecutor lists;
    private final ThreadPoolExecutor writes;
    private final ThreadPoolExecutor backups;
    private final ScheduledThreadPoolExecutor streams;
    private final ThreadPoolExecutor clusterCalls;
    private final ThreadPoolExecutor peers;
    private final ThreadPoolExecutor stopping;

    NodeThreads() {
        this.loop = new ScheduledThreadPoolExecutor(1, task -> new Thread(task, "registry-loop"));
        this.loop.setRemoveOnCancelPolicy(true);
        this.loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        this.disk = Executors.newSingleThreadExecutor(task -> new Thread(task, "registry-disk"));
        this.audit = new ScheduledThreadPoolExecutor(1, task -> new Thread(task, "registry-audit"));
        this.audit.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        this.udp = Executors.newSingleThreadExecutor(daemon("registry-udp"));
        this.datagrams = occasional("registry-datagrams");
        this.log = new ThreadPoolExecutor(
                1, 1, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> new Thread(task, "registry-log"));
        this.log.allowCoreThreadTimeOut(true);
        this.memberNames = pool(16, "registry-member-names");
        this.checkNames = pool(8, "registry-check-names");
        this.slowNames = pool(8, "registry-slow-names");
        this.httpReserve = pool(16, "registry-http-reserve");
        this.lists = occasional("registry-lists");
        this.writes = occasional("registry-writes");
        this.backups = occasional("registry-backups");
        this.streams =
                new ScheduledThreadPoolExecutor(7, daemon("registry-streams"), new ThreadPoolExecutor.DiscardPolicy());
        this.streams.setKeepAliveTime(10, TimeUnit.SECONDS);
        this.streams.allowCoreThreadTimeOut(true);
        this.clusterCalls = new ThreadPoolExecutor(
                2, 2, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(32), daemon("registry-cluster-calls"));
        this.clusterCalls.allowCoreThreadTimeOut(true);
        this.peers = new ThreadPoolExecutor(
                0, 160, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> new Thread(task, "registry-peers"));
        this.stopping =
                new ThreadPoolExecutor(0, 16, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), daemon("registry-stop"));
    }

    private static ThreadFactory daemon(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** One thread that exits when idle. Tasks submitted after shutdown are discarded. */
    private static ThreadPoolExecutor occasional(String name) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1,
                1,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                daemon(name),
                new ThreadPoolExecutor.DiscardPolicy());
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Threads that exit when idle. */
    private static ThreadPoolExecutor pool(int threads, String name) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                threads, threads, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemon(name));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Resolves the host names of members; has a thread for each. */
    ExecutorService memberNames() {
        return memberNames;
    }

    /** Resolves the host names of checked instances. */
    ExecutorService checkNames() {
        return checkNames;
    }

    /** Resolves those among them whose last lookup was slow. */
    ExecutorService slowNames() {
        return slowNames;
    }

    /** Serves probes, diagnosis and members while clients occupy Tomcat's threads. */
    ExecutorService httpReserve() {
        return httpReserve;
    }

    /** Scans all subscriptions for operators. */
    ExecutorService lists() {
        return lists;
    }

    /** Continues the writes that have waited for this member to catch up. */
    ExecutorService writes() {
        return writes;
    }

    /** Writes scheduled backups, possibly to a slow disk. */
    ExecutorService backups() {
        return backups;
    }

    /** Evaluates and writes change streams. */
    ScheduledExecutorService streams() {
        return streams;
    }

    /** Answers the admin queries of other members. */
    ExecutorService clusterCalls() {
        return clusterCalls;
    }

    /** Runs the loop and its timers. */
    ScheduledExecutorService loop() {
        return loop;
    }

    /** Writes files and log lines. */
    ExecutorService disk() {
        return disk;
    }

    ScheduledExecutorService audit() {
        return audit;
    }

    /** Receives datagrams. */
    ExecutorService udp() {
        return udp;
    }

    /** Encodes and sends datagrams. */
    ExecutorService datagrams() {
        return datagrams;
    }

    /** Runs blocking calls to other members. */
    ExecutorService peers() {
        return peers;
    }

    /** Opens and closes the Raft log. */
    ExecutorService log() {
        return log;
    }

    /** Runs shutdown steps, on daemon threads so that a hanging step does not keep the process alive. */
    ExecutorService stopping() {
        return stopping;
    }

    void close() {
        loop.shutdownNow();
        log.shutdown();
        peers.shutdownNow();
        disk.shutdown();
        audit.shutdown();
        udp.shutdownNow();
        datagrams.shutdownNow();
        memberNames.shutdownNow();
        checkNames.shutdownNow();
        slowNames.shutdownNow();
        httpReserve.shutdownNow();
        lists.shutdownNow();
        writes.shutdownNow();
        backups.shutdownNow();
        streams.shutdownNow();
        clusterCalls.shutdownNow();
        try {
            if (!disk.awaitTermination(5, TimeUnit.SECONDS)) {
                disk.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
