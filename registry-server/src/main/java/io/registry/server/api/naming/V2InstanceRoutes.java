package io.registry.server.api.naming;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.command.InstanceRef;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.query.Discovery;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.RouteGroup;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import java.util.Map;

/** {@code /v2/ns/instance} and what is below it. */
final class V2InstanceRoutes {

    private static final Param.Given<Integer> UDP_PORT = InstanceListApi.pushPort("port");

    // Unlike the other patches, this one requires all fields.
    private static final Param.Given<String> IP = InstanceParams.IP.argument();
    private static final Param.Given<Integer> PORT = InstanceParams.PORT.argument();
    private static final Param.Given<Double> WEIGHT = InstanceParams.WEIGHT.argument();
    private static final Param.Given<Boolean> ENABLED = InstanceParams.ENABLED.argument();
    private static final Param.Given<Map<String, String>> METADATA = InstanceParams.METADATA.argument();

    record V2Instance(
            String serviceName,
            String ip,
            int port,
            String clusterName,
            double weight,
            boolean healthy,
            String instanceId,
            Map<String, String> metadata,
            boolean enabled,
            boolean ephemeral) {}

    private final InstanceOperator instances;
    private final Discovery discovery;
    private final InstanceListApi instanceList;
    private final HeartbeatApi heartbeats;
    private final FormInstances forms;

    V2InstanceRoutes(
            InstanceOperator instances,
            Discovery discovery,
            InstanceListApi instanceList,
            HeartbeatApi heartbeats,
            FormInstances forms) {
        this.instances = instances;
        this.discovery = discovery;
        this.instanceList = instanceList;
        this.heartbeats = heartbeats;
        this.forms = forms;
    }

    void addTo(Routes routes) {
        RouteGroup group = routes.under("/v2/ns/instance", Access.register(Subject.SERVICE))
                .post("", forms.register())
                .delete("", forms.deregister())
                .put("/beat", HeartbeatApi.operation(this::beat, ServiceParams.GROUPED, InstanceParams.CLUSTER))
                .with(Access.operate(Subject.SERVICE))
                .put("", forms.update())
                .patch("", patchOperation())
                .with(Access.inspect(Subject.SERVICE))
                .get("", detailOperation())
                .get("/list", listOperation());
        MetadataBatch.enveloped(instances).addTo(group);
        Statuses.addTo(group, "/statuses/{key}", call -> call.variable(Statuses.KEY), discovery);
    }

    private Operation patchOperation() {
        return Operation.of("Sets an instance's weight, enabled and metadata.", this::patch)
                .params(ServiceParams.GROUPED, IP, PORT, InstanceParams.OLD_CLUSTER, WEIGHT, ENABLED, METADATA)
                .returnsText();
    }

    /** As in Nacos, absent parameters are reported before a malformed name, weight or metadata. */
    private Response patch(HttpCall call) {
        Params params = call.params();
        params.require(ServiceParams.GROUPED_NAME);
        InstanceRef instance =
                new InstanceRef(params.get(IP), params.get(PORT), params.get(InstanceParams.OLD_CLUSTER), null);
        params.require(WEIGHT);
        boolean enabled = params.get(ENABLED);
        params.require(METADATA);
        ServiceKey service = params.get(ServiceParams.GROUPED);
        call.await(instances.patch(
                service, instance, new InstancePatch(params.get(WEIGHT), enabled, params.get(METADATA))));
        return Response.OK;
    }

    private Operation detailOperation() {
        return Operation.of("Returns an instance.", this::detail)
                .params(ServiceNames.SERVICE_ARGUMENT, InstanceParams.REF_ARGUMENT)
                .returns(V2Instance.class);
    }

    private Response detail(HttpCall call) {
        ServiceKey service = call.params().get(ServiceNames.SERVICE_ARGUMENT);
        Instance instance = instances.detail(service, call.params().get(InstanceParams.REF_ARGUMENT));
        return RecordJson.success(new V2Instance(
                service.groupedName(),
                instance.ip(),
                instance.port(),
                instance.cluster(),
                instance.weight(),
                instance.healthy(),
                instance.shownId(service.groupedName()),
                instance.metadata(),
                instance.enabled(),
                instance.ephemeral()));
    }

    private Operation listOperation() {
        return Operation.of("Lists the enabled instances of a service.", this::list)
                .params(ServiceNames.SERVICE_ARGUMENT)
                .params(InstanceParams.SELECTION.inputs())
                .params(UDP_PORT, InstanceListApi.APP)
                .returns(InstanceListApi.ServiceInfo.class);
    }

    private Response list(HttpCall call) {
        Params params = call.params();
        return instanceList.answer(
                call,
                params.get(ServiceNames.SERVICE_ARGUMENT),
                InstanceParams.SELECTION.of(call),
                params.get(UDP_PORT),
                ResultBody::success);
    }

    private Response beat(HttpCall call) {
        Params params = call.params();
        return heartbeats.answer(call, params.get(ServiceParams.GROUPED), params.get(InstanceParams.CLUSTER));
    }
}
