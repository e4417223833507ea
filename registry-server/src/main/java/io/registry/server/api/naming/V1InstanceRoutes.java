package io.registry.server.api.naming;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.query.Discovery;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.RouteGroup;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import java.util.Map;

/** {@code /v1/ns/instance} and its subpaths, except heartbeats. */
final class V1InstanceRoutes {

    private static final Param.Given<Integer> UDP_PORT = InstanceListApi.pushPort("udpPort");

    record V1Instance(
            String service,
            String ip,
            int port,
            String clusterName,
            double weight,
            boolean healthy,
            String instanceId,
            Map<String, String> metadata) {}

    private final InstanceOperator instances;
    private final Deregistrations deregistrations;
    private final Discovery discovery;
    private final InstanceListApi instanceList;
    private final ParamGroup<Instance> described;

    V1InstanceRoutes(
            InstanceOperator instances,
            Deregistrations deregistrations,
            Discovery discovery,
            InstanceListApi instanceList,
            Switches switches) {
        this.instances = instances;
        this.deregistrations = deregistrations;
        this.discovery = discovery;
        this.instanceList = instanceList;
        this.described = InstanceParams.v1Instance(switches);
    }

    void addTo(Routes routes) {
        RouteGroup group = routes.under("/v1/ns/instance", Access.register(Subject.SERVICE))
                .post("", registerOperation())
                .delete("", deregisterOperation())
                .with(Access.operate(Subject.SERVICE))
                .put("", updateOperation())
                .patch("", patchOperation())
                .with(Access.inspect(Subject.SERVICE))
                .get("", detailOperation())
                .get("/list", listOperation());
        MetadataBatch.bare(instances).addTo(group);
        Statuses.addTo(group, "/statuses", call -> call.params().get(Statuses.KEY), discovery);
    }

    private Operation registerOperation() {
        return Operation.of("Registers an instance.", this::register)
                .params(ServiceNames.SERVICE, described)
                .returnsText();
    }

    private Response register(HttpCall call) {
        ServiceKey service = call.params().get(ServiceNames.SERVICE);
        Instance instance = call.params().get(described);
        try {
            call.await(instances.register(call.origin(), service, instance));
        } catch (RegistryException e) {
            // In v1, Nacos reports this as a failure of the server.
            throw InstanceOperator.UNKNOWN_GENERATOR.equals(e.getMessage())
                    ? new RegistryException(ErrorCode.INTERNAL, e.getMessage())
                    : e;
        }
        return Response.OK;
    }

    private Operation deregisterOperation() {
        return Operation.of("Deregisters an instance.", this::deregister)
                .params(ServiceNames.SERVICE, InstanceParams.V1_REF)
                .returnsText();
    }

    private Response deregister(HttpCall call) {
        Params params = call.params();
        deregistrations.deregister(call, params.get(ServiceNames.SERVICE), params.get(InstanceParams.V1_REF));
        return Response.OK;
    }

    private Operation updateOperation() {
        return Operation.of(
                        "Sets an instance's weight, enabled and metadata; absent ones take their defaults.",
                        this::update)
                .params(ServiceNames.SERVICE, InstanceParams.V1_REF, described)
                .returnsText();
    }

    private Response update(HttpCall call) {
        Params params = call.params();
        ServiceKey service = params.get(ServiceNames.SERVICE);
        Instance instance = params.get(described);
        call.await(instances.update(
                service,
                params.get(InstanceParams.V1_REF),
                instance.weight(),
                instance.enabled(),
                instance.metadata()));
        return Response.OK;
    }

    private Operation patchOperation() {
        return Operation.of("Sets only the given fields of an instance.", this::patch)
                .params(ServiceNames.SERVICE, InstanceParams.V1_REF, InstanceParams.PATCH)
                .returnsText();
    }

    private Response patch(HttpCall call) {
        Params params = call.params();
        call.await(instances.patch(
                params.get(ServiceNames.SERVICE), params.get(InstanceParams.V1_REF), params.get(InstanceParams.PATCH)));
        return Response.OK;
    }

    private Operation detailOperation() {
        return Operation.of("Returns an instance.", this::detail)
                .params(ServiceNames.SERVICE, InstanceParams.V1_REF)
                .returnsBare(V1Instance.class);
    }

    private Response detail(HttpCall call) {
        ServiceKey service = call.params().get(ServiceNames.SERVICE);
        Instance instance = instances.detail(service, call.params().get(InstanceParams.V1_REF));
        return RecordJson.bare(new V1Instance(
                service.groupedName(),
                instance.ip(),
                instance.port(),
                instance.cluster(),
                instance.weight(),
                instance.healthy(),
                instance.shownId(service.groupedName()),
                instance.metadata()));
    }

    private Operation listOperation() {
        return Operation.of("Lists the enabled instances of a service.", this::list)
                .params(ServiceNames.SERVICE)
                .params(InstanceParams.V1_SELECTION.inputs())
                .params(UDP_PORT, InstanceListApi.APP)
                .returnsBare(InstanceListApi.ServiceInfo.class);
    }

    private Response list(HttpCall call) {
        Params params = call.params();
        return instanceList.answer(
                call,
                params.get(ServiceNames.SERVICE),
                InstanceParams.V1_SELECTION.of(call),
                params.get(UDP_PORT),
                bare -> bare);
    }
}
