package io.registry.server.boot;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threads of the node that no library makes: named here, counted here, ended here. */
final class NodeThreads {

    private final ScheduledThreadPoolExecutor loop;
    private final ExecutorService disk;
    private final ScheduledThreadPoolExecutor audit;
    private final ExecutorService udp;
    private final ThreadPoolExecutor datagrams;
    private final ThreadPoolExecutor log;
    private final ThreadPoolExecutor names;
    private final ThreadPoolExecutor lists;
    private final ThreadPoolExecutor peers;
    private final ThreadPoolExecutor stopping;

    NodeThreads() {
        this.loop = new ScheduledThreadPoolExecutor(1, task -> new Thread(task, "registry-loop"));
        this.loop.setRemoveOnCancelPolicy(true);
        this.loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        this.disk = Executors.newSingleThreadExecutor(task -> new Thread(task, "registry-disk"));
        this.audit = new ScheduledThreadPoolExecutor(1, task -> new Thread(task, "registry-audit"));
        this.audit.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        this.udp = Executors.newSingleThreadExecutor(task -> {
            Thread thread = new Thread(task, "registry-udp");
            thread.setDaemon(true);
            return thread;
        });
        this.datagrams = occasional("registry-datagrams");
        this.log = new ThreadPoolExecutor(
                1, 1, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> new Thread(task, "registry-log"));
        this.log.allowCoreThreadTimeOut(true);
        this.names = new ThreadPoolExecutor(1, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread thread = new Thread(task, "registry-names");
            thread.setDaemon(true);
            return thread;
        });
        this.names.allowCoreThreadTimeOut(true);
        this.lists = occasional("registry-lists");
        this.peers = new ThreadPoolExecutor(
                0, 160, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> new Thread(task, "registry-peers"));
        this.stopping = new ThreadPoolExecutor(0, 16, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
            Thread thread = new Thread(task, "registry-stop");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Makes a thread that is there only while it has something to do. What it is given while the node ends is not done. */
    private static ThreadPoolExecutor occasional(String name) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1,
                1,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Returns the thread that looks up the names of hosts; it is there only while there is something to look up. */
    ExecutorService names() {
        return names;
    }

    /** Returns the thread that looks through all subscriptions; it is there only while somebody asks for them. */
    ExecutorService lists() {
        return lists;
    }

    /** Returns the loop's own thread, which also serves its timers. */
    ScheduledExecutorService loop() {
        return loop;
    }

    /** Returns the thread that writes files and log lines. */
    ExecutorService disk() {
        return disk;
    }

    /** Returns the thread that records what happens. */
    ScheduledExecutorService audit() {
        return audit;
    }

    /** Returns the thread that waits for datagrams. */
    ExecutorService udp() {
        return udp;
    }

    /** Returns the thread that puts datagrams together and sends them; it is there only while there are some. */
    ExecutorService datagrams() {
        return datagrams;
    }

    /** Returns the threads that wait for other members; none where there are none. */
    ExecutorService peers() {
        return peers;
    }

    /** Returns the thread that opens and closes the log; gone when it has nothing to do. */
    ExecutorService log() {
        return log;
    }

    /** Returns the threads of what is done at the stop; none before. One that hangs does not keep the process. */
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
        names.shutdownNow();
        lists.shutdownNow();
        try {
            if (!disk.awaitTermination(5, TimeUnit.SECONDS)) {
                disk.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
