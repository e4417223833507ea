package io.registry.server.api.admin;

import io.registry.server.core.member.ClusterChanges;
import io.registry.server.core.member.Membership;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.Subject;
import java.util.List;
import java.util.Optional;

/** Lists the members, adds a waiting node, and removes a member, even an unreachable one. */
final class MembershipRoutes {

    private static final Param<String> ADDRESS = Param.text("address", "The node's HTTP address, as host:port.");
    private static final Param.Given<String> REQUIRED_ADDRESS = ADDRESS.required();
    private static final Param<String> ID = Param.text("id", "The member's id. Without it, address is required.");

    record Row(String id, String address, String clusterAddress, String raftAddress, boolean leader, boolean self) {}

    private final Membership membership;
    private final ClusterChanges changes;

    MembershipRoutes(Membership membership, ClusterChanges changes) {
        this.membership = membership;
        this.changes = changes;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/core/cluster/member", Access.inspect(Subject.ALL))
                .get("", membersOperation().costing(Cost.SMALL))
                .with(Access.ADMINISTER)
                .post("", addOperation())
                .delete("", removeOperation());
    }

    private Operation addOperation() {
        return Operation.of("Adds a node that waits to join.", this::add)
                .params(REQUIRED_ADDRESS)
                .returns(String.class);
    }

    private Response add(HttpCall call) {
        changes.add(call.params().get(REQUIRED_ADDRESS));
        return ResultBody.OK;
    }

    private Operation removeOperation() {
        return Operation.of("Removes a member, running or not.", this::remove)
                .params(ID, ADDRESS)
                .returns(String.class);
    }

    private Response remove(HttpCall call) {
        String id = call.params().get(ID);
        members().stream()
                .filter(member -> member.id().equals(id))
                .forEach(member -> call.note(ADDRESS.name(), member.address()));
        changes.remove(id == null ? call.params().get(REQUIRED_ADDRESS) : id);
        return ResultBody.OK;
    }

    private Operation membersOperation() {
        return Operation.of("Lists the members.", call -> RecordJson.success(members()))
                .returns(Row[].class);
    }

    private List<Row> members() {
        return membership.members().stream()
                .map(member -> new Row(
                        member.id().value(),
                        member.http(),
                        member.cluster(),
                        member.raft(),
                        membership.leader().equals(Optional.of(member.id())),
                        membership.self().equals(member.id())))
                .toList();
    }
}
