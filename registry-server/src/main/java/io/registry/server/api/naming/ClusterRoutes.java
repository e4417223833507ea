package io.registry.server.api.naming;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.ServiceOperator;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** {@code /v1/ns/cluster} and {@code /v1/ns/health}: configures health checks and sets health manually. */
final class ClusterRoutes {

    private static final Param<Boolean> VALID =
            Param.bool("valid", "Like healthy, under its older name. One of the two is required.");
    private static final Param.Given<Boolean> HEALTHY = InstanceParams.HEALTHY.required();

    private final ServiceOperator services;
    private final FormServices forms;

    ClusterRoutes(ServiceOperator services, FormServices forms) {
        this.services = services;
        this.forms = forms;
    }

    void addTo(Routes routes) {
        routes.under("/v1/ns", Checkers.ACCESS)
                .put("/cluster", forms.updateCluster(warning -> Response.OK).returnsText())
                .with(Access.ANY_USER)
                .get("/health/checkers", checkersOperation().costing(Cost.SMALL));
        routes.under(List.of("/v1/ns/health", "/v1/ns/health/instance"), Access.operate(Subject.SERVICE))
                .put("", setHealthOperation());
    }

    private static Operation checkersOperation() {
        return Operation.of(
                        "Lists the types of health check with their defaults.", call -> RecordJson.bare(Checkers.all()))
                .returnsBare(Map.class, String.class, Object.class);
    }

    private Operation setHealthOperation() {
        return Operation.of("Sets the health of a persistent instance whose cluster has no check.", this::setHealth)
                .params(
                        ServiceNames.SERVICE,
                        InstanceParams.IP,
                        InstanceParams.PORT,
                        InstanceParams.V1_CLUSTER,
                        InstanceParams.HEALTHY,
                        VALID)
                .returnsText();
    }

    private Response setHealth(HttpCall call) {
        Params params = call.params();
        ServiceKey service = params.get(ServiceNames.SERVICE);
        boolean healthy = Objects.requireNonNullElseGet(params.either(HEALTHY, VALID), () -> params.get(HEALTHY));
        call.await(services.setHealth(
                call.origin(),
                service,
                params.get(InstanceParams.IP),
                params.get(InstanceParams.PORT),
                params.get(InstanceParams.V1_CLUSTER),
                healthy));
        return Response.OK;
    }
}
