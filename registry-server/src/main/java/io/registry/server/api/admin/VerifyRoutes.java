package io.registry.server.api.admin;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.Version;
import io.registry.server.core.client.Publication;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.ServiceRecords;
import io.registry.server.core.replication.ServiceRepair;
import io.registry.server.core.replication.ServiceVerification;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compares a service's records across members and repairs differences. Not in Nacos. */
final class VerifyRoutes {

    /** Lists are truncated to this length; their counts are complete. */
    private static final int LISTED_MAX = 1_000;

    /**
     * How the members' records of a service differ.
     *
     * @param equal whether all members answered and agree
     * @param lookedAtBuckets the differing buckets that were examined, with about 5,000 records at most
     */
    record Comparison(
            boolean equal,
            List<MemberCounts> members,
            int differingBuckets,
            int lookedAtBuckets,
            int differences,
            List<Difference> differing) {}

    /** A {@link Comparison}, followed by the addresses that a persistent service hides, and the orphans. */
    record Verification(
            boolean equal,
            List<MemberCounts> members,
            int differingBuckets,
            int lookedAtBuckets,
            int differences,
            List<Difference> differing,
            int hidden,
            List<HiddenPublication> hiddenPublications,
            int orphans,
            List<String> orphanClients) {}

    /** Has either a reason or the counts. */
    record MemberCounts(
            String id,
            String address,
            String result,
            @Nullable String reason,
            @Nullable Integer records,
            @Nullable Integer orphans,
            @Nullable Integer hidden) {}

    record Difference(
            String client,
            String owner,
            long ownerIncarnation,
            int instances,
            long told,
            long heard,
            int lapse,
            List<Copy> members) {}

    /**
     * A member has the {@code newest} record, an {@code older} one, {@code nothing}, or {@code other} content at the same
     * version.
     */
    record Copy(String id, String has) {}

    record HiddenPublication(String client, List<String> instances) {}

    record Repair(int differed, List<Resync> asked, Comparison after) {}

    /** Has either a reason or the number of members that were asked to resend. */
    record Resync(
            String id,
            String address,
            String result,
            @Nullable String reason,
            @Nullable Integer members) {}

    private final ServiceRepair repair;
    private final ServiceManager services;

    VerifyRoutes(ServiceRepair repair, ServiceManager services) {
        this.repair = repair;
        this.services = services;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/core/cluster/distro/service", Access.inspect(Subject.SERVICE))
                .get("/verify", verifyOperation().costing(Cost.SCAN_ACROSS_MEMBERS))
                .with(Access.operate(Subject.SERVICE))
                .post("/repair", repairOperation());
    }

    private Operation verifyOperation() {
        return Operation.of("Compares a service's ephemeral records across members.", this::verify)
                .params(ServiceNames.SERVICE_ARGUMENT)
                .returns(Verification.class);
    }

    private Response verify(HttpCall call) {
        ServiceKey service = call.params().get(ServiceNames.SERVICE_ARGUMENT);
        Comparison found = comparison(call.await(repair.verify(service)));
        Map<ClientId, Publication> hidden = services.hidden(service);
        List<ClientId> orphans = call.await(repair.orphans(service));
        return RecordJson.success(new Verification(
                found.equal(),
                found.members(),
                found.differingBuckets(),
                found.lookedAtBuckets(),
                found.differences(),
                found.differing(),
                hidden.size(),
                listed(hidden),
                orphans.size(),
                orphans.stream().limit(LISTED_MAX).map(ClientId::value).toList()));
    }

    private Operation repairOperation() {
        return Operation.of("Makes all members fetch a service's differing records again.", this::repair)
                .params(ServiceNames.SERVICE_ARGUMENT)
                .returns(Repair.class);
    }

    private Response repair(HttpCall call) {
        ServiceKey service = call.params().get(ServiceNames.SERVICE_ARGUMENT);
        ServiceRepair.Repaired repaired = call.await(repair.repair(service));
        return RecordJson.success(new Repair(
                repaired.before().differing().size(),
                repaired.asked().stream().map(VerifyRoutes::resync).toList(),
                comparison(repaired.after())));
    }

    private static Resync resync(MemberResult<Integer> reply) {
        ClusterMember member = reply.member();
        return reply.failure() == null
                ? new Resync(member.id().value(), member.http(), "asked", null, reply.value())
                : new Resync(member.id().value(), member.http(), "could not be told", reply.problem(), null);
    }

    private static Comparison comparison(ServiceVerification found) {
        return new Comparison(
                found.isEqual(),
                found.members().stream().map(VerifyRoutes::counts).toList(),
                found.differing().size(),
                found.compared().size(),
                found.differences().size(),
                found.differences().stream()
                        .limit(LISTED_MAX)
                        .map(VerifyRoutes::difference)
                        .toList());
    }

    private static MemberCounts counts(MemberResult<ServiceRecords> reply) {
        String id = reply.member().id().value();
        String address = reply.member().http();
        ServiceRecords records = reply.value();
        if (records == null) {
            return new MemberCounts(id, address, "could not be asked", reply.problem(), null, null, null);
        }
        int hidden = records.hidden() ? records.count() : 0;
        return new MemberCounts(id, address, "answered", null, records.count(), records.orphans(), hidden);
    }

    private static Difference difference(ServiceVerification.Difference difference) {
        ServiceRecords.Entry newest = difference.newest();
        Version version = newest.version();
        List<Copy> copies = difference.members().entrySet().stream()
                .map(each ->
                        new Copy(each.getKey().value(), each.getValue().name().toLowerCase(Locale.ROOT)))
                .toList();
        return new Difference(
                newest.client().value(),
                newest.owner().value(),
                newest.ownerIncarnation(),
                newest.instances(),
                version.contentTime(),
                version.renewedTime(),
                version.timeouts(),
                copies);
    }

    /** The limit applies to the addresses of all publications together. */
    private static List<HiddenPublication> listed(Map<ClientId, Publication> hidden) {
        List<HiddenPublication> listed = new ArrayList<>();
        int left = LISTED_MAX;
        for (Map.Entry<ClientId, Publication> each : hidden.entrySet()) {
            if (left <= 0) {
                break;
            }
            List<String> addresses = each.getValue().instances().stream()
                    .limit(left)
                    .map(instance -> instance.instance().address())
                    .toList();
            listed.add(new HiddenPublication(each.getKey().value(), addresses));
            left -= addresses.size();
        }
        return listed;
    }
}
