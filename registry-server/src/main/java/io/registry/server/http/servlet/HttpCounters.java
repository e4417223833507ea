package io.registry.server.http.servlet;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Counts how often the HTTP port has reached each of its limits. Thread-safe. */
public final class HttpCounters {

    /** Connections that were closed, or not kept alive, to leave room. */
    public final LongAdder connections = new LongAdder();

    /** Requests whose head or body missed its deadline. */
    public final LongAdder deadlines = new LongAdder();

    /** Requests that found all threads for clients busy. */
    public final LongAdder threads = new LongAdder();

    /** Requests rejected for lack of memory for their body or their response, and slow readers that were cut off. */
    public final LongAdder buffers = new LongAdder();

    /** Rejected long polls. */
    public final LongAdder polls = new LongAdder();

    /** Rejected change streams. */
    public final LongAdder streams = new LongAdder();

    /** Not a limit: the requests that have waited for a permit, and now have one of Tomcat's threads or wait for one. */
    final AtomicInteger resumed = new AtomicInteger();
}
