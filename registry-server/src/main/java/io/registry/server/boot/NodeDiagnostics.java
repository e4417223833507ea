package io.registry.server.boot;

import io.registry.server.api.admin.AuditLines;
import io.registry.server.audit.AuditLog;
import io.registry.server.audit.InstanceJournal;
import io.registry.server.core.LocalState;
import io.registry.server.core.member.Reason;
import io.registry.server.diagnostics.CapacityProblems;
import io.registry.server.diagnostics.ClusterProblems;
import io.registry.server.diagnostics.DeniedCalls;
import io.registry.server.diagnostics.DubboPortWatch;
import io.registry.server.diagnostics.HealthWatch;
import io.registry.server.diagnostics.OutageProblems;
import io.registry.server.diagnostics.ProblemWatch;
import io.registry.server.diagnostics.RecentChanges;
import io.registry.server.diagnostics.RisingCounter;
import io.registry.server.diagnostics.SickWatch;
import io.registry.server.metrics.SickMeters;
import java.time.Duration;
import java.util.Map;

/** The parts of a node that record what has happened and report what is wrong. */
record NodeDiagnostics(
        ProblemWatch problems,
        ClusterProblems everywhere,
        AuditLog audit,
        InstanceJournal journal,
        RecentChanges recent,
        HealthWatch unhealthy,
        SickWatch sick,
        DubboPortWatch dubboPorts,
        DeniedCalls denied,
        LossCheck loss,
        StartProgress progress) {

    private static final Duration ERRORS_SHOWN = Duration.ofHours(1);

    static NodeDiagnostics create(NodeBase base, ReplicatedState state, ProcessOutput output) {
        LocalState local = state.core().local();
        String address = base.info().address();
        AuditLog audit = new AuditLog(
                base.properties().audit(),
                base.clock()::wallMillis,
                base.threads().audit());
        audit.printWith(
                new AuditLines(address, output::printKept), base.threads().scheduler("registry-audit-print", 1));
        DeniedCalls denied = new DeniedCalls(
                local.clock(), name -> local.store().state().accounts().user(name) != null);
        HealthWatch unhealthy = new HealthWatch(local.services(), local.clock());
        base.meters()
                .gauge(
                        "registry.instances.unhealthy",
                        "Registrations of instances that are unhealthy.",
                        unhealthy::size);

        ProblemWatch problems = new ProblemWatch(
                local.loop(), local.watchdog(), local.clock(), base.threads().disk(), address);
        base.addProblems(problems);
        state.addProblems(problems, address);
        problems.add(new OutageProblems(state.core().outages()));
        problems.add(new CapacityProblems(new CapacityUses(
                state.core(),
                base.properties().limits(),
                base.properties().grpcConfig().limits().total(),
                address)));
        problems.add(unhealthy);
        SickWatch sick =
                new SickWatch(local.loop(), local.services(), state.core().pushes(), state.members(), local.clock());
        SickMeters.bind(sick, base.meters());
        problems.add(sick);
        DubboPortWatch dubboPorts = new DubboPortWatch(local.services());
        problems.add(dubboPorts);
        problems.add(denied);
        problems.add(new RisingCounter(
                () -> local.loop().failures() + local.listenerFailures(),
                local.clock(),
                ERRORS_SHOWN,
                count -> Reason.INTERNAL_ERRORS.warning(address, Map.of("count", count))));
        problems.add(new RisingCounter(
                audit::droppedCount,
                local.clock(),
                ERRORS_SHOWN,
                count -> Reason.AUDIT_GAPS.notice(address, Map.of("count", count))));
        base.meters()
                .counter(
                        "registry.log.dropped.lines",
                        "Lines of the log that were dropped because nobody read the output.",
                        output::droppedLines);
        problems.add(new RisingCounter(
                output::droppedLines,
                local.clock(),
                ERRORS_SHOWN,
                count -> Reason.LOG_GAPS.warning(address, Map.of("count", count))));

        LossCheck loss = new LossCheck(
                state.members(),
                local.readiness(),
                base.properties().backups(),
                base.properties().cluster().name());
        return new NodeDiagnostics(
                problems,
                new ClusterProblems(state.members(), problems, address, local.clock()),
                audit,
                new InstanceJournal(
                        local.loop(), base.clock()::wallMillis, base.threads().disk()::execute),
                new RecentChanges(base.clock()::wallMillis),
                unhealthy,
                sick,
                dubboPorts,
                denied,
                loss,
                new StartProgress(base.properties().cluster(), base.info(), local.readiness(), state.raft(), loss));
    }
}
