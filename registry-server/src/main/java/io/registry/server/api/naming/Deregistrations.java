package io.registry.server.api.naming;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.command.InstanceRef;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.ServiceView;
import io.registry.server.http.HttpCall;
import java.util.function.Consumer;

/**
 * Deregisters instances for all versions of the API. As in Nacos, the call succeeds even though it cannot remove the instance
 * of a connection, so the audit log says what would take that one out of traffic.
 */
public record Deregistrations(InstanceOperator instances, Discovery discovery, Consumer<? super RegistryEvent> audit) {

    private static final String STILL_LISTED = "still listed: a gRPC client or the mirror has registered this instance;"
            + " stop its application, or drain it with PUT /v3/admin/ns/drain";

    void deregister(HttpCall call, ServiceKey service, InstanceRef instance) {
        call.await(instances.deregister(call.origin(), service, instance));
        ServiceView view = discovery.service(service);
        boolean stays = view != null
                && view.publishedBy(client -> !HeartbeatIds.isBeat(client)).stream()
                        .anyMatch(each ->
                                each.port() == instance.port() && each.ip().equals(instance.ip()));
        if (stays) {
            String action = call.method() + " " + call.path();
            audit.accept(new RegistryEvent.Operated(
                    call.origin(), action, service, instance.ip(), instance.port(), STILL_LISTED));
        }
    }
}
