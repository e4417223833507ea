package io.registry.client.runtime;

import io.grpc.netty.shaded.io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.ThreadFactory;

/** Creates named daemon threads, so that the SDK never keeps a process alive. */
final class DaemonThreads implements ThreadFactory {

    private final String name;

    DaemonThreads(String name) {
        this.name = name;
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new FastThreadLocalThread(task, name);
        thread.setDaemon(true);
        // Do not inherit the caller's class loader: its application may be unloaded later.
        thread.setContextClassLoader(DaemonThreads.class.getClassLoader());
        return thread;
    }
}
