package io.registry.server.boot;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.registry.distro.port.DistroClock;
import io.registry.server.audit.AuditLog;
import io.registry.server.cli.AboutCommand;
import io.registry.server.cluster.Membership;
import io.registry.server.cluster.PeerCalls;
import io.registry.server.cluster.Problem;
import io.registry.server.cluster.Problem.Kind;
import io.registry.server.cluster.Problem.Severity;
import io.registry.server.core.Core;
import io.registry.server.core.Foundation;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.diagnostics.ClusterProblems;
import io.registry.server.diagnostics.DeniedCalls;
import io.registry.server.diagnostics.HealthWatch;
import io.registry.server.diagnostics.LossProblems;
import io.registry.server.diagnostics.MemberProblems;
import io.registry.server.diagnostics.NodeProblems;
import io.registry.server.diagnostics.ProblemSource;
import io.registry.server.diagnostics.ProblemWatch;
import io.registry.server.diagnostics.RisingCounter;
import io.registry.server.diagnostics.SubscriberProblems;
import io.registry.server.http.admin.NodeInfo;
import io.registry.server.http.admin.ProblemRoutes;
import io.registry.server.raft.RaftLog;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Builds what says what is wrong now. */
@Configuration(proxyBeanMethods = false)
public class ProblemWiring {

    /** Machines replace certificates a month before they end; this is time enough to do it by hand. */
    private static final Duration CERTIFICATE_ENDS = Duration.ofDays(14);

    @Bean
    HealthWatch healthWatch(ServiceManager services, DistroClock clock) {
        return new HealthWatch(services, clock);
    }

    @Bean
    DeniedCalls refusedCalls(DistroClock clock) {
        return new DeniedCalls(clock);
    }

    @Bean
    ProblemWatch problemWatch(
            Core core,
            NodeThreads threads,
            Membership membership,
            HealthWatch health,
            DeniedCalls refused,
            RaftLog log,
            TlsCertificates certificates,
            AuditLog recorder,
            NodeInfo self) {
        String address = self.address();
        Foundation foundation = core.foundation();
        RegistryLoop loop = foundation.loop();
        DistroClock clock = foundation.clock();
        RisingCounter mistakes = new RisingCounter(
                () -> loop.failures()
                        + foundation.replicas().failures()
                        + foundation.events().failures(),
                clock,
                (count, since) -> new Problem(
                        Kind.OWN_MISTAKES,
                        Severity.WARNING,
                        address,
                        "The registry made " + count + " mistakes of its own, and went on.",
                        "Report them: its log has each with its cause.",
                        since));
        RisingCounter gaps = new RisingCounter(
                recorder::droppedCount,
                clock,
                (count, since) -> new Problem(
                        Kind.NOT_RECORDED,
                        Severity.NOTICE,
                        address,
                        count + " events are missing in the record of who did what.",
                        "Look at the disk: it is full, or too slow.",
                        since));
        List<ProblemSource> sources = List.of(
                health,
                refused,
                new SubscriberProblems(core.pushes(), core.clients(), clock),
                new NodeProblems(address, foundation.readiness(), foundation.switches()),
                new MemberProblems(core.distro()::status, membership, clock),
                new LossProblems(foundation.guard()),
                mistakes,
                gaps);
        List<ProblemSource> blocking = List.of(found -> {
            String trouble = log.trouble();
            if (trouble != null) {
                found.accept(new Problem(
                        Kind.CHANGES_REFUSED,
                        Severity.CRITICAL,
                        address,
                        "Persistent instances, settings and accounts cannot be changed here: " + trouble + ".",
                        "Make room on the disk, or mend it.",
                        0));
            }
            certificate(certificates, clock.wallMillis(), address).forEach(found);
        });
        Problem hanging = new Problem(
                Kind.CHANGES_REFUSED,
                Severity.CRITICAL,
                address,
                "The disk of this member does not answer. What has to be kept may not be.",
                "Look at the disk and at what it is mounted from; then start the member again.",
                0);
        return new ProblemWatch(loop, clock, threads.disk(), sources, blocking, hanging);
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
                    0));
        }
        return certificates.isFailing()
                ? List.of(new Problem(
                        Kind.CERTIFICATE,
                        Severity.WARNING,
                        address,
                        "The new certificate cannot be used; the old one is, until " + Instant.ofEpochMilli(endsMillis)
                                + ".",
                        "The log says what is wrong with the files.",
                        0))
                : List.of();
    }

    @Bean
    ProblemRoutes problemRoutes(
            Membership membership, PeerCalls peers, ProblemWatch watch, NodeInfo self, DistroClock clock) {
        return new ProblemRoutes(new ClusterProblems(membership, peers, watch, self.address(), clock));
    }

    @Bean
    MeterBinder problemMeters(ProblemWatch watch, HealthWatch health, RaftLog log) {
        return meters -> {
            for (Kind kind : Kind.values()) {
                Gauge.builder("registry.problems", watch, each -> each.count(kind))
                        .tag("kind", kind.externalName())
                        .register(meters);
            }
            Gauge.builder("registry.instances.unhealthy", health, HealthWatch::size)
                    .register(meters);
            Gauge.builder("registry.leader", log, each -> each.leads() ? 1 : 0).register(meters);
            Gauge.builder("registry.build", () -> 1)
                    .tag("version", AboutCommand.version())
                    .register(meters);
        };
    }
}
