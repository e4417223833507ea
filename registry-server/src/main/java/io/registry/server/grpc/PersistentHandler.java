package io.registry.server.grpc;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.InstanceRequest;
import io.registry.proto.payload.PersistentInstanceRequest;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.command.InstanceRef;
import io.registry.server.core.event.Origin;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Registers and deregisters instances that outlive the connection they came on. */
final class PersistentHandler {

    private final InstanceOperator instances;

    PersistentHandler(InstanceOperator instances) {
        this.instances = instances;
    }

    CompletionStage<OutboundEnvelope> handle(Origin origin, PersistentInstanceRequest request) {
        ServiceKey service = RequestChecks.service(request);
        switch (request.operation()) {
            case InstanceRequest.REGISTER -> {
                Instance instance = RequestChecks.instance(request.instance(), false);
                return instances.register(origin, service, instance).thenApply(done -> InstanceHandler.REGISTERED);
            }
            case InstanceRequest.DEREGISTER -> {
                Instance instance = RequestChecks.instance(request.instance(), false);
                return instances
                        .deregister(origin, service, new InstanceRef(instance.ip(), instance.port(), null, false))
                        .thenApply(done -> InstanceHandler.DEREGISTERED);
            }
            default -> {
                return CompletableFuture.completedFuture(GrpcErrors.unknownOperation(request.operation()));
            }
        }
    }
}
