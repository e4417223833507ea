package io.registry.server.core.replication;

import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.member.PeerCommand;
import io.registry.server.core.member.ServiceDigest;
import io.registry.server.core.member.ServiceRecords;
import io.registry.server.core.model.Fault;
import io.registry.server.core.service.ServiceManager;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Compares one service across members, and repairs differences by fetching the records from their owners again. Changes
 * in flight appear as differences, so only a lasting difference is significant.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
public final class ServiceRepair {

    /** Roughly how many records per member are compared individually. Further differences are reported as buckets. */
    private static final int COMPARED_MAX = 5_000;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** How long to wait for a repair. A bucket arrives within a second unless replication is busy. */
    private static final Duration WAIT = Duration.ofSeconds(4);

    private final RegistryLoop loop;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final ServiceManager services;
    private final Members members;

    /**
     * The result of a repair.
     *
     * @param asked how many owners each member asked to resend, ordered by id; empty if nothing differed
     * @param after the state at most a few seconds later
     */
    public record Repaired(ServiceVerification before, List<MemberResult<Integer>> asked, ServiceVerification after) {

        public Repaired {
            asked = List.copyOf(asked);
        }
    }

    /** The local digest and those of the other members, ordered by id. */
    public record Comparison(ServiceDigest here, List<MemberResult<ServiceDigest>> others) {

        public Comparison {
            others = List.copyOf(others);
        }

        /** Returns whether every member replied with the local digest. */
        public boolean isEqual() {
            return others.stream().allMatch(other -> here.equals(other.value()));
        }
    }

    public ServiceRepair(
            RegistryLoop loop,
            DistroProtocol<ServiceKey, ClientData> distro,
            ServiceManager services,
            Members members) {
        this.loop = loop;
        this.distro = distro;
        this.services = services;
        this.members = members;
        members.handleAsync(PeerCall.DIGEST, query -> digest(query.service()));
        members.handleAsync(PeerCall.RECORDS, query -> here(query.service(), query.wanted()));
        members.handleAsync(PeerCall.RESYNC, command -> resync(command.buckets()));
    }

    /** Returns the local digest. An unknown service has the digest of an empty one. */
    public CompletableFuture<ServiceDigest> digest(ServiceKey service) {
        return loop.call(() -> ServiceDigest.of(service, ServiceRecords.published(service, services, distro)));
    }

    /** Queries the other members in parallel; completes within {@link Members#DEADLINE}. */
    public CompletableFuture<Comparison> compareDigests(ServiceKey service) {
        return members.askOthers(PeerCall.DIGEST, new PeerCommand.Digest(service))
                .thenCombine(digest(service), (others, here) -> new Comparison(here, others));
    }

    /** Returns the local checksums of all buckets and the records of the {@code wanted} ones. */
    private CompletableFuture<ServiceRecords> here(ServiceKey service, Buckets wanted) {
        return loop.call(() -> {
            boolean hidden = !services.hidden(service).isEmpty();
            return ServiceRecords.of(
                    service, hidden, ServiceRecords.published(service, services, distro), distro::isOrphan, wanted);
        });
    }

    /** Returns the service's publishers that have no live owner, in order. */
    public CompletableFuture<List<ClientId>> orphans(ServiceKey service) {
        return loop.call(() -> services.publishers(service).keySet().stream()
                .filter(distro::isOrphan)
                .toList());
    }

    /** Asks the other members to resend their records in these buckets; returns how many were asked. */
    private CompletableFuture<Integer> resync(Buckets buckets) {
        return loop.call(() -> distro.requestResync(buckets).size());
    }

    /** Compares the service's records across all members. */
    public CompletableFuture<ServiceVerification> verify(ServiceKey service) {
        return members.askAll(PeerCall.RECORDS, new PeerCommand.Records(service, Buckets.NONE))
                .thenCompose(checksums -> compare(service, checksums));
    }

    /** Fetches and compares the records of buckets whose checksums differ. */
    private CompletableFuture<ServiceVerification> compare(
            ServiceKey service, List<MemberResult<ServiceRecords>> checksums) {
        Buckets differing = ServiceVerification.differing(checksums);
        if (differing.isEmpty()) {
            return CompletableFuture.completedFuture(ServiceVerification.of(checksums, Buckets.NONE));
        }
        Buckets compared = some(differing, checksums);
        return ask(service, checksums, compared).thenApply(records -> ServiceVerification.of(records, compared));
    }

    /**
     * Makes every member fetch the differing buckets from their owners. Safe to run at any time and to repeat.
     *
     * @throws RegistryException {@code ILLEGAL_STATE} if this node is standalone or not a member
     */
    public CompletableFuture<Repaired> repair(ServiceKey service) {
        Membership membership = members.membership();
        if (!membership.includesSelf() || membership.members().size() < 2) {
            throw Fault.STANDALONE.error("members of the cluster: "
                    + membership.members().size() + " (expected: at least two, including this node)");
        }
        return verify(service).thenCompose(before -> {
            if (before.differing().isEmpty()) {
                return CompletableFuture.completedFuture(new Repaired(before, List.of(), before));
            }
            return askResponsive(before.members(), PeerCall.RESYNC, new PeerCommand.Resync(before.differing()))
                    .thenCompose(asked -> settled(service, before.members(), WAIT.dividedBy(POLL_INTERVAL))
                            .thenApply(after -> new Repaired(before, asked, after)));
        });
    }

    /** Polls until the checksums agree or the attempts run out, then compares what still differs. */
    private CompletableFuture<ServiceVerification> settled(
            ServiceKey service, List<MemberResult<ServiceRecords>> before, long attempts) {
        CompletableFuture<Boolean> pause = new CompletableFuture<>();
        loop.after(POLL_INTERVAL, () -> pause.complete(true));
        return pause.thenCompose(due -> ask(service, before, Buckets.NONE)).thenCompose(reported -> {
            boolean equal = ServiceVerification.differing(reported).isEmpty();
            return equal || attempts <= 1 ? compare(service, reported) : settled(service, reported, attempts - 1);
        });
    }

    private CompletableFuture<List<MemberResult<ServiceRecords>>> ask(
            ServiceKey service, List<MemberResult<ServiceRecords>> before, Buckets wanted) {
        return askResponsive(before, PeerCall.RECORDS, new PeerCommand.Records(service, wanted));
    }

    /** Repeats the failure of a member that already failed, since asking it would only cost another timeout. */
    private <Q, R> CompletableFuture<List<MemberResult<R>>> askResponsive(
            List<MemberResult<ServiceRecords>> before, PeerCall<Q, R> call, Q request) {
        return MemberResult.all(before.stream()
                .map(earlier -> MemberResult.<R>of(
                        earlier.member(),
                        earlier.failure() == null
                                ? members.ask(earlier.member().id(), call, request)
                                : CompletableFuture.failedFuture(earlier.failure())))
                .toList());
    }

    /** Selects as many differing buckets as hold about {@link #COMPARED_MAX} records. */
    private static Buckets some(Buckets differing, List<MemberResult<ServiceRecords>> reported) {
        long most = 1;
        for (MemberResult<ServiceRecords> each : reported) {
            ServiceRecords records = each.value();
            most = Math.max(most, records == null ? 0 : records.count());
        }
        long buckets = Math.max(1, (long) COMPARED_MAX * Buckets.COUNT / most);
        Buckets some = Buckets.NONE;
        for (int bucket = 0; bucket < Buckets.COUNT && some.size() < buckets; bucket++) {
            if (differing.has(bucket)) {
                some = some.with(bucket);
            }
        }
        return some;
    }
}
