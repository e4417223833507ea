package io.registry.server.cluster;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.server.cluster.ServiceVerification.MemberRecords;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.event.Failures;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.service.ServiceManager;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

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
    private final Membership membership;
    private final PeerCalls peers;

    /**
     * The result of a repair.
     *
     * @param asked one entry per member, ordered by id; empty if nothing differed
     * @param after the state at most a few seconds later
     */
    public record Repaired(ServiceVerification before, List<ResyncResult> asked, ServiceVerification after) {

        public Repaired {
            asked = List.copyOf(asked);
        }
    }

    /**
     * One member's reply to the resync request.
     *
     * @param owners how many members it asked to resend
     * @param problem why the request failed; otherwise empty
     */
    public record ResyncResult(ClusterMember member, int owners, String problem) {}

    /**
     * Another member's reply.
     *
     * @param digest null if the call failed
     * @param problem why the call failed; otherwise empty
     */
    public record MemberDigest(
            ClusterMember member, @Nullable ServiceDigest digest, String problem) {}

    /** The local digest and those of the other members, ordered by id. */
    public record Comparison(ServiceDigest here, List<MemberDigest> others) {

        public Comparison {
            others = List.copyOf(others);
        }

        /** Returns whether every member replied with the local digest. */
        public boolean isEqual() {
            return others.stream().allMatch(other -> here.equals(other.digest()));
        }
    }

    public ServiceRepair(
            RegistryLoop loop,
            DistroProtocol<ServiceKey, ClientData> distro,
            ServiceManager services,
            Membership membership,
            PeerCalls peers) {
        this.loop = loop;
        this.distro = distro;
        this.services = services;
        this.membership = membership;
        this.peers = peers;
    }

    /** Returns the local digest. An unknown service has the digest of an empty one. */
    public CompletableFuture<ServiceDigest> digest(ServiceKey service) {
        return loop.call(() -> ServiceDigest.of(service, ServiceRecords.published(service, services, distro)));
    }

    /** Queries the other members in parallel; completes within {@link PeerCalls#DEADLINE}. */
    public CompletableFuture<Comparison> compareDigests(ServiceKey service) {
        byte[] question = PeerCommandCodec.encode(new PeerCommand.Digest(service));
        List<CompletableFuture<MemberDigest>> answers = membership.others().stream()
                .map(member -> peers.ask(member.id(), question, PeerCalls.DEADLINE)
                        .handle((bytes, failure) -> answered(member, bytes, failure)))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenCombine(
                        digest(service),
                        (all, here) -> new Comparison(
                                here,
                                answers.stream().map(CompletableFuture::join).toList()));
    }

    private static MemberDigest answered(ClusterMember member, byte @Nullable [] bytes, @Nullable Throwable failure) {
        if (bytes == null) {
            String problem = failure == null ? "no answer" : problem(failure);
            return new MemberDigest(member, null, problem);
        }
        PeerReply reply;
        try {
            reply = PeerCommandCodec.reply(bytes);
        } catch (DecodeException e) {
            return new MemberDigest(member, null, "reply: " + e.getMessage());
        }
        if (reply.digest() == null) {
            return new MemberDigest(member, null, reply.refusal() + ": " + reply.message());
        }
        return new MemberDigest(member, reply.digest(), "");
    }

    /** Returns the local checksums of all buckets and the records of the {@code wanted} ones. */
    public CompletableFuture<ServiceRecords> here(ServiceKey service, Buckets wanted) {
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
    public CompletableFuture<Integer> resync(Buckets buckets) {
        return loop.call(() -> distro.requestResync(buckets).size());
    }

    /** Compares the service's records across all members. */
    public CompletableFuture<ServiceVerification> verify(ServiceKey service) {
        List<MemberRecords> nothing = membership.members().stream()
                .sorted(Comparator.comparing(ClusterMember::id))
                .map(member -> new MemberRecords(member, null, ""))
                .toList();
        return verify(service, nothing);
    }

    private CompletableFuture<ServiceVerification> verify(ServiceKey service, List<MemberRecords> before) {
        return ask(service, before, Buckets.NONE).thenCompose(reported -> {
            Buckets differing = ServiceVerification.differing(reported);
            if (differing.isEmpty()) {
                return CompletableFuture.completedFuture(ServiceVerification.of(reported, Buckets.NONE));
            }
            Buckets compared = some(differing, reported);
            return ask(service, reported, compared).thenApply(more -> ServiceVerification.of(more, compared));
        });
    }

    /**
     * Makes every member fetch the differing buckets from their owners. Safe to run at any time and to repeat.
     *
     * @throws RegistryException {@code ILLEGAL_STATE} if this node is standalone or not a member
     */
    public CompletableFuture<Repaired> repair(ServiceKey service) {
        if (!membership.includesSelf() || membership.members().size() < 2) {
            throw new RegistryException(
                    ErrorCode.ILLEGAL_STATE,
                    "members of the cluster: " + membership.members().size()
                            + " (expected: at least two, including this node)");
        }
        return verify(service).thenCompose(before -> {
            if (before.differing().isEmpty()) {
                return CompletableFuture.completedFuture(new Repaired(before, List.of(), before));
            }
            byte[] command = PeerCommandCodec.encode(new PeerCommand.Resync(before.differing()));
            List<CompletableFuture<ResyncResult>> asked = before.members().stream()
                    .map(reported -> reported.problem().isEmpty()
                            ? resync(reported.member(), before.differing(), command)
                            : CompletableFuture.completedFuture(
                                    new ResyncResult(reported.member(), 0, reported.problem())))
                    .toList();
            return all(asked)
                    .thenCompose(done -> settled(service, before.members(), WAIT.dividedBy(POLL_INTERVAL))
                            .thenApply(after -> new Repaired(before, done, after)));
        });
    }

    private CompletableFuture<ResyncResult> resync(ClusterMember member, Buckets buckets, byte[] command) {
        CompletableFuture<Integer> owners = isSelf(member)
                ? resync(buckets)
                : peers.ask(member.id(), command, PeerCalls.DEADLINE)
                        .thenApply(
                                bytes -> PeerCommandCodec.successfulReply(bytes).asked());
        return owners.handle((count, failure) ->
                failure == null ? new ResyncResult(member, count, "") : new ResyncResult(member, 0, problem(failure)));
    }

    /** Polls until the checksums agree or the attempts run out, then verifies once more. */
    private CompletableFuture<ServiceVerification> settled(
            ServiceKey service, List<MemberRecords> before, long attempts) {
        CompletableFuture<Boolean> pause = new CompletableFuture<>();
        loop.after(POLL_INTERVAL, () -> pause.complete(true));
        return pause.thenCompose(due -> ask(service, before, Buckets.NONE)).thenCompose(reported -> {
            boolean equal = ServiceVerification.differing(reported).isEmpty();
            return equal || attempts <= 1 ? verify(service, reported) : settled(service, reported, attempts - 1);
        });
    }

    /** Skips members that already failed, which would only cost another timeout. */
    private CompletableFuture<List<MemberRecords>> ask(ServiceKey service, List<MemberRecords> before, Buckets wanted) {
        byte[] question = PeerCommandCodec.encode(new PeerCommand.Records(service, wanted));
        return all(before.stream()
                .map(reported -> reported.problem().isEmpty()
                        ? ask(reported.member(), service, wanted, question)
                        : CompletableFuture.completedFuture(reported))
                .toList());
    }

    private CompletableFuture<MemberRecords> ask(
            ClusterMember member, ServiceKey service, Buckets wanted, byte[] question) {
        CompletableFuture<@Nullable ServiceRecords> records = isSelf(member)
                ? here(service, wanted).thenApply(found -> found)
                : peers.ask(member.id(), question, PeerCalls.DEADLINE)
                        .thenApply(
                                bytes -> PeerCommandCodec.successfulReply(bytes).records());
        return records.handle((found, failure) -> reported(member, found, failure));
    }

    private static MemberRecords reported(
            ClusterMember member, @Nullable ServiceRecords records, @Nullable Throwable failure) {
        return failure == null
                ? new MemberRecords(member, records, records == null ? "no records in the reply" : "")
                : new MemberRecords(member, null, problem(failure));
    }

    private boolean isSelf(ClusterMember member) {
        return member.id().equals(membership.self());
    }

    /** Selects as many differing buckets as hold about {@link #COMPARED_MAX} records. */
    private static Buckets some(Buckets differing, List<MemberRecords> reported) {
        long most = 1;
        for (MemberRecords each : reported) {
            ServiceRecords records = each.records();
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

    private static String problem(Throwable failure) {
        return String.valueOf(Failures.cause(failure).getMessage());
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> each) {
        return CompletableFuture.allOf(each.toArray(CompletableFuture[]::new))
                .thenApply(done -> each.stream().map(CompletableFuture::join).toList());
    }
}
