package io.registry.server.boot;

import io.registry.distro.port.DistroClock;
import io.registry.server.api.admin.NodeInfo;
import io.registry.server.audit.AuditLog;
import io.registry.server.core.Core;
import io.registry.server.core.LocalState;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.diagnostics.DeniedCalls;
import io.registry.server.diagnostics.HealthWatch;
import io.registry.server.diagnostics.ListProblems;
import io.registry.server.diagnostics.LossProblems;
import io.registry.server.diagnostics.MemberProblems;
import io.registry.server.diagnostics.NodeProblems;
import io.registry.server.diagnostics.ProblemSource;
import io.registry.server.diagnostics.ProblemWatch;
import io.registry.server.diagnostics.RisingCounter;
import io.registry.server.diagnostics.Shortages;
import io.registry.server.diagnostics.StorageProblems;
import io.registry.server.diagnostics.StrangerProblems;
import io.registry.server.diagnostics.SubscriberProblems;
import io.registry.server.raft.RaftLog;
import io.registry.server.storage.ScheduledBackups;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The sources of problems that a node watches. */
final class ProblemSources {

    /** Automatic renewal happens a month before expiry; two weeks leave time to renew by hand. */
    private static final Duration CERTIFICATE_ENDS = Duration.ofDays(14);

    private static final Duration ERRORS_SHOWN = Duration.ofHours(1);

    private ProblemSources() {}

    static ProblemWatch watch(
            Core core,
            NodeThreads threads,
            Membership membership,
            HealthWatch health,
            DeniedCalls refused,
            RaftLog log,
            @Nullable ScheduledBackups backups,
            TlsCertificates certificates,
            AuditLog audit,
            NodeInfo self,
            NodeCapacity capacity) {
        String address = self.address();
        LocalState local = core.local();
        RegistryLoop loop = local.loop();
        DistroClock clock = local.clock();
        RisingCounter errors = new RisingCounter(
                () -> loop.failures() + local.listenerFailures(),
                clock,
                ERRORS_SHOWN,
                count -> Reason.INTERNAL_ERRORS.warning(address, Map.of("count", count)));
        RisingCounter gaps = new RisingCounter(
                audit::droppedCount,
                clock,
                ERRORS_SHOWN,
                count -> Reason.AUDIT_GAPS.notice(address, Map.of("count", count)));
        List<ProblemSource> sources = List.of(
                health,
                refused,
                new SubscriberProblems(core.pushes(), core.clients(), clock),
                new ListProblems(core.pushes(), core.clients()),
                new NodeProblems(address, local.readiness(), local.switches()),
                new StorageProblems(address, local.readiness(), () -> backups == null ? null : backups.problem()),
                new MemberProblems(core.distro()::status, membership, clock),
                new StrangerProblems(log::strangers),
                new LossProblems(local.protection()),
                new Shortages(address, capacity.resources, clock),
                errors,
                gaps);
        List<ProblemSource> blocking = List.of(found -> {
            String trouble = log.writeProblem();
            if (trouble != null) {
                found.accept(Reason.CANNOT_WRITE.critical(address, Map.of("cause", trouble)));
            }
            if (backups != null && backups.held() > 0) {
                found.accept(heldBackups(address, backups.held()));
            }
            certificate(certificates, clock.wallMillis(), address).forEach(found);
        });
        Problem hanging = Reason.DISK_HANGS.critical(address);
        Problem stuck = Reason.LOOP_STUCK.critical(address);
        return new ProblemWatch(loop, clock, threads.disk(), sources, blocking, hanging, stuck);
    }

    private static Problem heldBackups(String address, int count) {
        return Reason.BACKUPS_HELD.critical(address, Map.of("count", count));
    }

    private static List<Problem> certificate(TlsCertificates certificates, long nowMillis, String address) {
        long endsMillis = certificates.expiresAtMillis();
        if (endsMillis == 0) {
            return List.of();
        }
        if (endsMillis - nowMillis < CERTIFICATE_ENDS.toMillis()) {
            boolean over = endsMillis <= nowMillis;
            Map<String, Long> end = Map.of("endsMillis", endsMillis);
            return List.of(
                    over
                            ? Reason.CERTIFICATE_ENDED.critical(address, end)
                            : Reason.CERTIFICATE_ENDS.warning(address, end));
        }
        return certificates.isFailing()
                ? List.of(Reason.CERTIFICATE_UNUSABLE.warning(address, Map.of("endsMillis", endsMillis)))
                : List.of();
    }
}
