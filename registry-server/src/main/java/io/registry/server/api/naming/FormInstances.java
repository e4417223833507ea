package io.registry.server.api.naming;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.persistent.Switches;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.ServiceNames;

/** The writes of instances that v2 and v3 have in common: a form in, an envelope out. */
public final class FormInstances {

    private final InstanceOperator instances;
    private final Deregistrations deregistrations;
    private final ParamGroup<Instance> described;

    public FormInstances(InstanceOperator instances, Deregistrations deregistrations, Switches switches) {
        this.instances = instances;
        this.deregistrations = deregistrations;
        this.described = InstanceParams.instance(switches);
    }

    /** Returns the parameters of a registration. */
    ParamGroup<Instance> described() {
        return described;
    }

    Operation register() {
        return Operation.of("Registers an instance.", this::register)
                .params(ServiceNames.SERVICE, described)
                .returns(String.class);
    }

    Response register(HttpCall call) {
        Params params = call.params();
        call.await(instances.register(call.origin(), params.get(ServiceNames.SERVICE), params.get(described)));
        return ResultBody.OK;
    }

    Operation deregister() {
        return Operation.of("Deregisters an instance.", this::deregister)
                .params(ServiceNames.SERVICE, InstanceParams.REF)
                .returns(String.class);
    }

    private Response deregister(HttpCall call) {
        Params params = call.params();
        deregistrations.deregister(call, params.get(ServiceNames.SERVICE), params.get(InstanceParams.REF));
        return ResultBody.OK;
    }

    Operation update() {
        return Operation.of(
                        "Sets an instance's weight, enabled and metadata; absent ones take their defaults.",
                        this::update)
                .params(ServiceNames.SERVICE, InstanceParams.REF, described)
                .returns(String.class);
    }

    private Response update(HttpCall call) {
        Params params = call.params();
        ServiceKey service = params.get(ServiceNames.SERVICE);
        Instance instance = params.get(described);
        try {
            call.await(instances.update(
                    service,
                    params.get(InstanceParams.REF),
                    instance.weight(),
                    instance.enabled(),
                    instance.metadata()));
        } catch (RegistryException e) {
            // Here, and only here, a missing service counts as an error of the instance.
            throw e.code() == ErrorCode.SERVICE_NOT_FOUND
                    ? new RegistryException(ErrorCode.INSTANCE, e.getMessage())
                    : e;
        }
        return ResultBody.OK;
    }
}
