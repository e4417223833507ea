package io.registry.server.boot;

import io.registry.distro.port.DistroClock;
import io.registry.server.api.admin.NodeInfo;
import io.registry.server.audit.AuditLog;
import io.registry.server.core.Core;
import io.registry.server.core.LocalState;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Kind;
import io.registry.server.core.member.Problem.Severity;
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
import java.time.Instant;
import java.util.List;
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
                (count, since) -> new Problem(
                                Kind.OWN_MISTAKES,
                                Severity.WARNING,
                                address,
                                "The registry recovered from " + count + " internal errors.",
                                "Report them: its log has each with its cause.",
                                since)
                        .because("internal-errors")
                        .with("count", count));
        RisingCounter gaps = new RisingCounter(
                audit::droppedCount,
                clock,
                ERRORS_SHOWN,
                (count, since) -> new Problem(
                                Kind.NOT_RECORDED,
                                Severity.NOTICE,
                                address,
                                count + " events are missing in the audit log.",
                                "Look at the disk: it is full, or too slow.",
                                since)
                        .because("audit-gaps")
                        .with("count", count));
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
                found.accept(new Problem(
                                Kind.CHANGES_REFUSED,
                                Severity.CRITICAL,
                                address,
                                "Persistent instances, settings and accounts cannot be changed here: " + trouble + ".",
                                "Make room on the disk, or mend it.",
                                0)
                        .because("cannot-write")
                        .with("cause", trouble));
            }
            if (backups != null && backups.held() > 0) {
                found.accept(heldBackups(address, backups.held()));
            }
            certificate(certificates, clock.wallMillis(), address).forEach(found);
        });
        Problem hanging = new Problem(
                        Kind.CHANGES_REFUSED,
                        Severity.CRITICAL,
                        address,
                        "The disk of this member does not answer. Writes may not be stored.",
                        "Look at the disk and at what it is mounted from; then start the member again.",
                        0)
                .because("disk-hangs");
        Problem stuck = new Problem(
                        Kind.NOT_SERVING,
                        Severity.CRITICAL,
                        address,
                        "The event loop of this member is stuck.",
                        "Save a thread dump and the log, then start the member again.",
                        0)
                .because("loop-stuck");
        return new ProblemWatch(loop, clock, threads.disk(), sources, blocking, hanging, stuck);
    }

    private static Problem heldBackups(String address, int count) {
        return new Problem(
                        Kind.BACKUP,
                        Severity.CRITICAL,
                        address,
                        count + " scheduled backups hold data that this member has lost, so they are not deleted.",
                        "Restore the latest of them. If the loss is intended, delete them; the log names the files.",
                        0)
                .because("backups-held")
                .with("count", count);
    }

    private static List<Problem> certificate(TlsCertificates certificates, long nowMillis, String address) {
        long endsMillis = certificates.expiresAtMillis();
        if (endsMillis == 0) {
            return List.of();
        }
        if (endsMillis - nowMillis < CERTIFICATE_ENDS.toMillis()) {
            boolean over = endsMillis <= nowMillis;
            return List.of(new Problem(
                            Kind.CERTIFICATE,
                            over ? Severity.CRITICAL : Severity.WARNING,
                            address,
                            "The certificate of this server " + (over ? "ended" : "ends") + " at "
                                    + Instant.ofEpochMilli(endsMillis) + ".",
                            "Replace its files. They are read again by themselves.",
                            0)
                    .because(over ? "certificate-ended" : "certificate-ends")
                    .with("endsMillis", endsMillis));
        }
        return certificates.isFailing()
                ? List.of(new Problem(
                                Kind.CERTIFICATE,
                                Severity.WARNING,
                                address,
                                "The new certificate cannot be used; the old one is, until "
                                        + Instant.ofEpochMilli(endsMillis) + ".",
                                "The log shows what is wrong with the files.",
                                0)
                        .because("certificate-unusable")
                        .with("endsMillis", endsMillis))
                : List.of();
    }
}
