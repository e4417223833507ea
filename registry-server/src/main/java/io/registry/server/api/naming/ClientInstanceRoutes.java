package io.registry.server.api.naming;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.HeartbeatResult;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.Selection;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;

/** {@code /v3/client/ns/instance}: the API for applications without an SDK. */
final class ClientInstanceRoutes {

    private static final Param.Given<Boolean> HEARTBEAT = Param.bool(
                    "heartBeat", "Only keep the instance at ip and port alive; code 21003 asks to register again.")
            .orElse(false);
    private static final Response AROUND_LIST =
            ResultBody.success(Response.json(new byte[] {'['}, ListEncoding.GAP, new byte[] {']'}));

    private final FormInstances forms;
    private final InstanceOperator instances;
    private final Discovery discovery;
    private final ListEncoding encoding;

    ClientInstanceRoutes(FormInstances forms, InstanceOperator instances, Discovery discovery, ListEncoding encoding) {
        this.forms = forms;
        this.instances = instances;
        this.discovery = discovery;
        this.encoding = encoding;
    }

    void addTo(Routes routes) {
        routes.under("/v3/client/ns/instance", Access.register(Subject.SERVICE))
                .post("", registerOperation())
                .delete("", forms.deregister())
                .with(Access.inspect(Subject.SERVICE))
                .get("/list", listOperation());
    }

    private Operation registerOperation() {
        return Operation.of("Registers an instance, or keeps it alive.", this::register)
                .params(ServiceNames.SERVICE, forms.described(), HEARTBEAT)
                .returns(String.class);
    }

    private Response register(HttpCall call) {
        Params params = call.params();
        if (!params.get(HEARTBEAT)) {
            return forms.register(call);
        }
        ServiceKey service = params.get(ServiceNames.SERVICE);
        HeartbeatResult answer = call.await(instances.beat(
                call.origin(), service, params.get(InstanceParams.IP), params.get(InstanceParams.PORT), null));
        return answer.code() == HeartbeatResult.OK
                ? ResultBody.OK
                : ResultBody.error(200, ResultBody.Code.INSTANCE_NOT_FOUND, null);
    }

    private Operation listOperation() {
        return Operation.of("Lists the enabled instances of a service.", this::list)
                .params(ServiceNames.SERVICE)
                .params(InstanceParams.SELECTION.inputs())
                .returns(Host[].class);
    }

    private Response list(HttpCall call) {
        ServiceKey service = call.params().get(ServiceNames.SERVICE);
        Selection selection = InstanceParams.SELECTION.of(call);
        discovery.requireKnown(service, selection);
        return encoding.fill(call, AROUND_LIST, discovery.payload(service, selection));
    }
}
