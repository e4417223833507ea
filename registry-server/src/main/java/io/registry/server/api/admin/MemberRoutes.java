package io.registry.server.api.admin;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.DistroStatus;
import io.registry.distro.member.Member;
import io.registry.distro.model.NodeId;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.HostPort;
import io.registry.server.core.member.Membership;
import io.registry.server.core.replication.DistroSampler;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.Subject;
import io.registry.server.http.V1Result;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Lists the members in Nacos's format. Another member is up while this node receives its heartbeats. */
final class MemberRoutes {

    private static final Set<String> STATES = Set.of("STARTING", "UP", "SUSPICIOUS", "DOWN", "ISOLATION");

    private static final Param<String> STATE = Param.text(
                    "state", "Only members in this state: UP or DOWN, in any case.")
            .map(state -> {
                if (!STATES.contains(state.toUpperCase(Locale.ROOT))) {
                    throw new RegistryException(
                            ErrorCode.ILLEGAL_STATE, "Illegal state: " + UntrustedText.truncate(state));
                }
                return state;
            });
    private static final Param.Given<String> ADDRESS = Param.text(
                    "address", "Only members whose host:port starts with this text.")
            .orElse("");
    private static final Param<String> KEYWORD = Param.text("keyword", "Another name for address.");
    private static final ParamGroup<Predicate<NacosMember>> FILTER =
            ParamGroup.of(MemberRoutes::filter, STATE, ADDRESS, KEYWORD);
    private static final Param.Given<Boolean> HEALTHY =
            Param.bool("healthy", "Only members that are up.").orElse(false);

    private static final String LIST = "Lists the members in Nacos's format.";
    private static final String SELF = "Describes this member in Nacos's format.";
    private static final String HEALTH = "Answers UP while this member runs.";

    record Servers(List<NacosMember> servers) {}

    private final NodeInfo self;
    private final Membership membership;
    private final DistroSampler sampler;

    MemberRoutes(NodeInfo self, Membership membership, DistroSampler sampler) {
        this.self = self;
        this.membership = membership;
        this.sampler = sampler;
    }

    void addTo(Routes routes) {
        Access access = Access.inspect(Subject.ALL);
        routes.under("/v1/core/cluster", access)
                .get("/nodes", listV1Operation().costing(Cost.SMALL))
                .get("/self", selfV1Operation().costing(Cost.SMALL))
                .get("/simple/nodes", addressesOperation().costing(Cost.SMALL))
                .get("/health", healthV1Operation().costing(Cost.SMALL));

        Operation list = listOperation().costing(Cost.SMALL);
        routes.under(List.of("/v2/core/cluster/node", "/v3/admin/core/cluster/node"), access)
                .get("/self", selfOperation().costing(Cost.SMALL))
                .get("/list", list);
        routes.under("/v2/core/cluster/node", access)
                .get("/self/health", healthOperation().costing(Cost.SMALL));
        routes.under("/v3/console/core/cluster", access).get("/nodes", list);
        routes.under(List.of("/v1/ns/operator", "/v1/ns/ops"), access)
                .get("/servers", serversOperation().costing(Cost.SMALL));
    }

    private static Operation healthV1Operation() {
        return Operation.of(HEALTH, call -> V1Result.success("UP")).returnsBare(V1Result.class, String.class);
    }

    private static Operation healthOperation() {
        return Operation.of(HEALTH, call -> RecordJson.success("UP")).returns(String.class);
    }

    private static Predicate<NacosMember> filter(Params params) {
        String state = params.get(STATE);
        String prefix = Objects.requireNonNullElse(params.either(ADDRESS, KEYWORD), "");
        return member ->
                member.address().startsWith(prefix) && (state == null || state.equalsIgnoreCase(member.state()));
    }

    private Operation listV1Operation() {
        return Operation.of(LIST, call -> V1Result.success(list(call)))
                .params(FILTER)
                .returnsBare(V1Result.class, NacosMember[].class);
    }

    private Operation listOperation() {
        return Operation.of(LIST, call -> RecordJson.success(list(call)))
                .params(FILTER)
                .returns(NacosMember[].class);
    }

    private List<NacosMember> list(HttpCall call) {
        Predicate<NacosMember> wanted = call.params().get(FILTER);
        return all(call).stream().filter(wanted).toList();
    }

    private Operation addressesOperation() {
        return Operation.of("Lists the addresses of the members.", this::addresses)
                .returnsBare(V1Result.class, String[].class);
    }

    private Response addresses(HttpCall call) {
        return V1Result.success(all(call).stream().map(NacosMember::address).toList());
    }

    private Operation serversOperation() {
        return Operation.of(LIST, this::servers).params(HEALTHY).returnsBare(Servers.class);
    }

    private Response servers(HttpCall call) {
        boolean upOnly = call.params().get(HEALTHY);
        return RecordJson.bare(new Servers(all(call).stream()
                .filter(member -> !upOnly || member.state().equals("UP"))
                .toList()));
    }

    private List<NacosMember> all(HttpCall call) {
        List<ClusterMember> members = membership.members();
        if (members.isEmpty() || !members.stream().allMatch(MemberRoutes::inACluster)) {
            return List.of(self());
        }
        Set<NodeId> up = call.await(sampler.now()).peers().stream()
                .map(DistroStatus.Peer::member)
                .filter(Member::up)
                .map(Member::id)
                .collect(Collectors.toSet());
        return members.stream()
                .map(member -> describe(member, member.id().equals(membership.self()) || up.contains(member.id())))
                .toList();
    }

    private Operation selfV1Operation() {
        return Operation.of(SELF, call -> V1Result.success(self())).returnsBare(V1Result.class, NacosMember.class);
    }

    private Operation selfOperation() {
        return Operation.of(SELF, call -> RecordJson.success(self())).returns(NacosMember.class);
    }

    /** Returns this node, with its advertised address if it is in a cluster. */
    private NacosMember self() {
        return find(membership.self())
                .map(member -> describe(member, true))
                .orElseGet(() -> NacosMember.of(
                        self.host(),
                        HostPort.of(self.address()).port(),
                        true,
                        self.raftPort(),
                        raft(),
                        self.startedMillis()));
    }

    private NacosMember describe(ClusterMember member, boolean up) {
        HostPort http = HostPort.of(member.http());
        int raftPort = HostPort.of(member.raft()).port();
        return NacosMember.of(http.bareHost(), http.port(), up, raftPort, raft(), self.startedMillis());
    }

    /** This node stands in for a leader or members that are unknown. */
    private NacosMember.RaftMetaData raft() {
        String own = find(membership.self()).map(ClusterMember::raft).orElse(self.host() + ":" + self.raftPort());
        String leader =
                membership.leader().flatMap(this::find).map(ClusterMember::raft).orElse(own);
        List<String> members = membership.members().stream()
                .filter(MemberRoutes::inACluster)
                .map(ClusterMember::raft)
                .toList();
        return NacosMember.RaftMetaData.of(leader, members.isEmpty() ? List.of(own) : members);
    }

    private Optional<ClusterMember> find(NodeId id) {
        return membership.members().stream()
                .filter(member -> member.id().equals(id) && inACluster(member))
                .findFirst();
    }

    /** A standalone node has no Raft address, and a new member may not have announced its HTTP address yet. */
    private static boolean inACluster(ClusterMember member) {
        return !member.raft().isEmpty() && !member.http().isEmpty();
    }
}
