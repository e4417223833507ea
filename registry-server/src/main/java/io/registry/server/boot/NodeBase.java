package io.registry.server.boot;

import io.registry.server.api.admin.NodeInfo;
import io.registry.server.cli.AboutCommand;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.diagnostics.ProblemWatch;
import io.registry.server.metrics.Meters;
import io.registry.server.settings.RegistryProperties;
import io.registry.server.storage.NodeIdentity;
import java.io.IOException;

/** What a node has before its first part is built. It holds no part: a step names those that it needs. */
record NodeBase(
        RegistryProperties properties,
        NodeIdentity identity,
        NodeInfo info,
        SystemClock clock,
        NodeThreads threads,
        TlsCertificates tls,
        Meters meters,
        HeldBack heldBack) {

    /** Reads the certificates; starts no thread. */
    static NodeBase create(RegistryProperties properties, NodeIdentity identity, Meters meters) throws IOException {
        SystemClock clock = new SystemClock();
        NodeInfo info = properties.nodeInfo(clock.wallMillis());
        TlsCertificates tls = new TlsCertificates(properties.tls(), properties.cluster(), clock::wallMillis);
        tls.load();
        tls.bind(meters);
        meters.gauge(
                "registry.build",
                "Always 1. The label is the running version.",
                () -> 1,
                "version",
                AboutCommand.version());
        return new NodeBase(
                properties, identity, info, clock, new NodeThreads(), tls, meters, new HeldBack(info.address(), clock));
    }

    void addProblems(ProblemWatch problems) {
        problems.add(found -> tls.problems(info.address(), found));
        problems.add(heldBack);
    }
}
