package io.registry.server.api.naming;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.MassLossOperator;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.core.service.RetainedLoss;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/ns/hold}: the instances that mass-loss protection retains on this node. Not in Nacos. */
final class MassLossRoutes {

    /** The list of instances is truncated to this length; the count is complete. */
    private static final int INSTANCES_MAX = 1_000;

    private static final Param<String> NAMESPACE =
            Param.text("namespaceId", "The namespace; without it and serviceName, all.");
    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    /** It has {@code instances} only if the caller has named the service. */
    record HoldRow(
            String namespaceId,
            String groupName,
            String serviceName,
            int held,
            int living,
            int addresses,
            long sinceMillis,
            long endsInMillis,
            @Nullable List<HeldInstance> instances) {}

    record HeldInstance(String ip, int port, String clusterName, boolean healthy, String cause) {}

    private final MassLossOperator losses;

    MassLossRoutes(MassLossOperator losses) {
        this.losses = losses;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/ns/hold", Access.inspect(Subject.SERVICE_OR_ALL))
                .get("/list", listOperation(), Watch.LOCAL)
                .with(Access.operate(Subject.SERVICE))
                .delete("", releaseOperation());
    }

    private Operation listOperation() {
        return Operation.of("Lists this member's holds; that of a named service with its instances.", this::list)
                .params(ServiceNames.NAME, ServiceNames.GROUP, NAMESPACE, PAGING)
                .returns(Page.class, HoldRow.class);
    }

    private Response list(HttpCall call) {
        Params params = call.params();
        Paging paging = params.get(PAGING);
        ServiceKey one = params.get(ServiceNames.NAME) == null ? null : params.get(ServiceNames.SERVICE);
        String namespace = params.get(NAMESPACE);
        List<RetainedLoss> found = call.await(losses.list()).stream()
                .filter(loss -> one == null
                        ? namespace == null || loss.service().namespace().equals(namespace)
                        : loss.service().equals(one))
                .toList();
        return RecordJson.success(PageBody.rows(paging.of(found), loss -> row(loss, one != null)));
    }

    private static HoldRow row(RetainedLoss loss, boolean withInstances) {
        ServiceKey service = loss.service();
        return new HoldRow(
                service.namespace(),
                service.group(),
                service.name(),
                loss.lost().size(),
                loss.living(),
                loss.addresses(),
                loss.sinceMillis(),
                loss.endsInMillis(),
                withInstances
                        ? loss.lost().stream()
                                .limit(INSTANCES_MAX)
                                .map(MassLossRoutes::held)
                                .toList()
                        : null);
    }

    private static HeldInstance held(RetainedLoss.Lost lost) {
        Instance instance = lost.instance();
        return new HeldInstance(
                instance.ip(),
                instance.port(),
                instance.cluster(),
                instance.healthy(),
                lost.cause().externalName());
    }

    private Operation releaseOperation() {
        return Operation.of("Ends the hold of a service, and returns the number of instances removed.", this::release)
                .params(ServiceNames.SERVICE)
                .returns(Integer.class);
    }

    private Response release(HttpCall call) {
        return RecordJson.success(call.await(losses.release(call.params().get(ServiceNames.SERVICE))));
    }
}
