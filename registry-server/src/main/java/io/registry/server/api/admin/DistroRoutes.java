package io.registry.server.api.admin;

import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroStatus;
import io.registry.distro.member.Member;
import io.registry.server.core.command.ResponsibleRouter;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.ServiceDigest;
import io.registry.server.core.replication.DistroSampler;
import io.registry.server.core.replication.ServiceRepair;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reports the replication status of ephemeral instances, and compares a service's digest across members. */
final class DistroRoutes {

    private static final Param.Given<Boolean> COMPARE = Param.bool(
                    "compare", "Whether to add the digests of the other members.")
            .orElse(false);
    private static final Param<String> IP =
            Param.text("ip", "The instance's address. Without both ip and port, this member is named.");
    private static final Param<String> PORT = Param.text("port", "The instance's port.");
    private static final String RESPONSIBLE = "Names the member that is responsible for an instance with heartbeats.";

    /** The {@code state} is {@code loading}, {@code ready} or {@code settled}. */
    record Status(
            String node,
            long incarnation,
            String state,
            boolean leaving,
            boolean majority,
            int records,
            int orphans,
            int tombstones,
            long driftMillis,
            List<Peer> peers) {}

    /**
     * Another member, as this one sees it.
     *
     * @param silentMillis the time since its last message
     * @param waiting the changes that it has not acknowledged, whose age is {@code lagMillis}
     * @param differing the buckets, of 256, that have differed for {@code differingMillis}
     * @param loading the buckets still to load
     */
    record Peer(
            String id,
            String address,
            boolean up,
            String state,
            boolean leaving,
            long incarnation,
            long silentMillis,
            int waiting,
            long lagMillis,
            int differing,
            long differingMillis,
            int loading) {}

    /** Only a comparison has {@code equal} and {@code members}. */
    record Digest(
            String node,
            String digest,
            int instances,
            int publishers,
            @Nullable Boolean equal,
            @Nullable List<OtherDigest> members) {}

    /** Has either a reason or the three fields after it. */
    record OtherDigest(
            String id,
            String address,
            String result,
            @Nullable String reason,
            @Nullable String digest,
            @Nullable Integer instances,
            @Nullable Integer publishers) {}

    record Responsible(String responsibleServer) {}

    private final DistroSampler sampler;
    private final ServiceRepair repair;
    private final ResponsibleRouter router;
    private final Membership membership;
    private final NodeInfo self;

    DistroRoutes(
            DistroSampler sampler,
            ServiceRepair repair,
            ResponsibleRouter router,
            Membership membership,
            NodeInfo self) {
        this.sampler = sampler;
        this.repair = repair;
        this.router = router;
        this.membership = membership;
        this.self = self;
    }

    void addTo(Routes routes) {
        Access access = Access.inspect(Subject.ALL);
        routes.under("/v3/admin/core/cluster/distro", access)
                .get("", statusOperation().costing(Cost.SMALL))
                .with(Access.inspect(Subject.SERVICE))
                .get("/service", serviceOperation());

        routes.under("/v3/admin/ns/client", access)
                .get("/distro", responsibleV3Operation().costing(Cost.SMALL));
        routes.under(List.of("/v1/ns/operator", "/v1/ns/ops"), access)
                .get("/distro/client", responsibleV1Operation().costing(Cost.SMALL));
    }

    private Operation statusOperation() {
        return Operation.of("Reports how this member replicates ephemeral instances.", this::status)
                .returns(Status.class);
    }

    private Response status(HttpCall call) {
        DistroStatus status = call.await(sampler.now());
        return RecordJson.success(new Status(
                status.self().value(),
                status.incarnation(),
                lowerCase(status.state()),
                status.leaving(),
                status.majority(),
                status.records(),
                status.orphans(),
                status.tombstones(),
                status.driftMillis(),
                status.peers().stream().map(this::peer).toList()));
    }

    private Peer peer(DistroStatus.Peer peer) {
        Member member = peer.member();
        return new Peer(
                member.id().value(),
                membership.httpOf(member.id()),
                member.up(),
                lowerCase(member.state()),
                member.leaving(),
                member.incarnation(),
                member.silentMillis(),
                peer.waiting(),
                peer.lagMillis(),
                peer.differing(),
                peer.differingMillis(),
                peer.loading());
    }

    private Operation serviceOperation() {
        return Operation.of("Returns a digest of a service's ephemeral instances.", this::service)
                .params(ServiceNames.SERVICE_ARGUMENT, COMPARE)
                .returns(Digest.class);
    }

    private Response service(HttpCall call) {
        ServiceKey service = call.params().get(ServiceNames.SERVICE_ARGUMENT);
        if (!call.params().get(COMPARE)) {
            return digest(call.await(repair.digest(service)), null, null);
        }
        ServiceRepair.Comparison comparison = call.await(repair.compareDigests(service));
        ServiceDigest here = comparison.here();
        return digest(
                here,
                comparison.isEqual(),
                comparison.others().stream().map(other -> compared(other, here)).toList());
    }

    private Response digest(ServiceDigest here, @Nullable Boolean equal, @Nullable List<OtherDigest> others) {
        return RecordJson.success(
                new Digest(membership.self().value(), here.hex(), here.instances(), here.publishers(), equal, others));
    }

    private static OtherDigest compared(MemberResult<ServiceDigest> other, ServiceDigest here) {
        String id = other.member().id().value();
        String address = other.member().http();
        ServiceDigest digest = other.value();
        if (digest == null) {
            String code = other.failure() instanceof RegistryException refusal
                    ? refusal.code().name() + ": "
                    : "";
            return new OtherDigest(id, address, "could not be asked", code + other.problem(), null, null, null);
        }
        String result = digest.equals(here) ? "equal" : "different";
        return new OtherDigest(id, address, result, null, digest.hex(), digest.instances(), digest.publishers());
    }

    private Operation responsibleV3Operation() {
        return Operation.of(RESPONSIBLE, call -> RecordJson.success(responsible(call)))
                .params(IP, PORT)
                .returns(Responsible.class);
    }

    private Operation responsibleV1Operation() {
        return Operation.of(RESPONSIBLE, call -> RecordJson.bare(responsible(call)))
                .params(IP, PORT)
                .returnsBare(Responsible.class);
    }

    private Responsible responsible(HttpCall call) {
        String ip = call.params().get(IP);
        String port = call.params().get(PORT);
        if (membership.members().size() <= 1 || ip == null || port == null) {
            return new Responsible(self.address());
        }
        return new Responsible(membership.httpOf(call.await(router.responsibleFor(ip + ":" + port))));
    }

    private static String lowerCase(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
