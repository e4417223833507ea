package io.registry.server.http.servlet;

import io.registry.server.http.Permits;
import java.util.concurrent.Executor;

/**
 * What {@link TomcatProtocol} needs to keep capacity free for probes, diagnosis and members.
 *
 * @param reserve runs their requests while clients occupy all of Tomcat's threads
 */
public record HttpCapacity(
        HttpConnections connections, HttpCounters counters, ReservedPaths paths, Executor reserve, Permits permits) {}
