package io.registry.server.api.config.entries;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.util.List;
import java.util.function.Predicate;

/** Lists the entries that the cluster has lost, and accepts their loss. */
public record LostRoutes(ConfigOperator configuration, AccessPolicy policy) {

    /**
     * A lost entry.
     *
     * @param absent false if the cluster has an older content of it, from a backup
     */
    private record LostEntry(String namespaceId, String groupName, String dataId, boolean absent, long sinceMillis) {}

    private record LostList(List<LostEntry> entries) {}

    private record AcceptedLoss(long entries) {}

    public void addTo(Routes routes) {
        routes.under("/v3/admin/cs/config", Access.PER_ITEM)
                .get(
                        "/lost",
                        Operation.of("Lists the lost entries that you may read, of all namespaces.", this::list)
                                .costing(Cost.SCAN)
                                .returns(LostList.class))
                .with(Access.MANAGE_NAMESPACES)
                .delete(
                        "/lost",
                        Operation.of(
                                        "Accepts the loss of all lost entries: their listeners get what is stored, or learn of a deletion.",
                                        this::accept)
                                .returns(AcceptedLoss.class));
    }

    private Response list(HttpCall call) {
        configuration.checkComplete("the lost entries");
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        return RecordJson.success(new LostList(configuration
                .lost()
                .list()
                .filter(lost -> readable.test(lost.key()))
                .map(lost -> new LostEntry(
                        lost.key().namespace(),
                        lost.key().group(),
                        lost.key().dataId(),
                        lost.absent(),
                        lost.sinceMillis()))
                .toList()));
    }

    private Response accept(HttpCall call) {
        call.await(configuration.catchUp());
        long entries = configuration.lost().list().count();
        call.await(configuration.lost().accept());
        return RecordJson.success(new AcceptedLoss(entries));
    }
}
