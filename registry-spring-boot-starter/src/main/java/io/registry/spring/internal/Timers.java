package io.registry.spring.internal;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;

/** Creates the starter's threads. */
public final class Timers {

    private Timers() {}

    /** Returns an executor with one daemon thread, which starts on first use. It drops tasks after its shutdown. */
    public static ScheduledThreadPoolExecutor named(String name) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }
}
