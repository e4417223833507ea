package io.registry.server.api.admin;

import io.registry.api.model.ServiceKey;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Principal;
import io.registry.server.auth.Resource;
import io.registry.server.auth.ServiceCounts;
import io.registry.server.core.command.NamespaceOperator;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.query.Discovery;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the namespaces as one user knows them. The lists of Nacos show all of them to every user. */
final class VisibleNamespaces {

    private static final Param.Given<Boolean> COUNTS = Param.bool(
                    "counts", "Adds the numbers of the services, instances and entries that you may list.")
            .orElse(false);

    /** A namespace that was never created has its id as its name. */
    record Row(
            String namespaceId,
            String name,
            String description,
            boolean created,
            @Nullable Integer services,
            @Nullable Integer instances,
            @Nullable Integer entries) {}

    private final NamespaceOperator namespaces;
    private final Discovery discovery;
    private final AccessPolicy policy;

    VisibleNamespaces(NamespaceOperator namespaces, Discovery discovery, AccessPolicy policy) {
        this.discovery = discovery;
        this.namespaces = namespaces;
        this.policy = policy;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/core/namespace", Access.ANY_USER).get("/visible", listOperation());
    }

    private Operation listOperation() {
        return Operation.of(
                        "Lists the namespaces in which you hold a permission, also those that were never created.",
                        this::list)
                .costing(call -> call.params().get(COUNTS) ? Cost.SCAN : Cost.URGENT_SCAN)
                .params(COUNTS)
                .returns(Row[].class);
    }

    private Response list(HttpCall call) {
        Principal caller = call.caller();
        boolean counts = call.params().get(COUNTS);
        Set<String> others = new TreeSet<>(namespaces.unnamed());
        namespaces.all().forEach(namespace -> others.add(namespace.id()));
        others.addAll(policy.namespacesGranted(caller));
        return RecordJson.success(Stream.concat(Stream.of(ServiceKey.DEFAULT_NAMESPACE), others.stream())
                .distinct()
                .filter(id -> policy.maySee(caller, id))
                .map(id -> row(caller, id, counts))
                .toList());
    }

    private Row row(Principal caller, String id, boolean counts) {
        Namespace named = namespaces.find(id);
        ServiceCounts visible = counts && policy.mayBrowse(caller, Resource.namespace(id))
                ? ServiceCounts.of(discovery, policy, caller, id)
                : null;
        boolean entries = counts && policy.mayBrowse(caller, Resource.entries(id));
        return new Row(
                id,
                named == null ? id : named.name(),
                named == null ? "" : named.description(),
                namespaces.exists(id),
                visible == null ? null : visible.services(),
                visible == null ? null : visible.instances(),
                entries ? policy.countReadable(caller, id, namespaces.entries(id)) : null);
    }
}
