package io.registry.server.api.naming;

import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Params;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;

/** {@code /v1/ns/instance/beat}. */
final class BeatRoutes {

    private final HeartbeatApi heartbeats;

    BeatRoutes(HeartbeatApi heartbeats) {
        this.heartbeats = heartbeats;
    }

    void addTo(Routes routes) {
        routes.under("/v1/ns/instance", Access.register(Subject.SERVICE))
                .put("/beat", HeartbeatApi.operation(this::beat, ServiceNames.SERVICE, InstanceParams.V1_CLUSTER));
    }

    private Response beat(HttpCall call) {
        Params params = call.params();
        return heartbeats.answer(call, params.get(ServiceNames.SERVICE), params.get(InstanceParams.V1_CLUSTER));
    }
}
