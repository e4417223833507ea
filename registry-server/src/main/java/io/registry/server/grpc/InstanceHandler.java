package io.registry.server.grpc;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.proto.codec.Answers;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.InstanceRequest;
import io.registry.proto.payload.WireInstance;
import io.registry.server.core.command.ConnectionOperator;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.command.InstanceRef;
import io.registry.server.core.event.Origin;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Registers and deregisters the one instance of a service that a connection may publish. */
final class InstanceHandler {

    static final OutboundEnvelope REGISTERED = Answers.instance(InstanceRequest.REGISTER);
    static final OutboundEnvelope DEREGISTERED = Answers.instance(InstanceRequest.DEREGISTER);

    private final ConnectionOperator connections;
    private final InstanceOperator instances;

    InstanceHandler(ConnectionOperator connections, InstanceOperator instances) {
        this.connections = connections;
        this.instances = instances;
    }

    CompletionStage<OutboundEnvelope> handle(Origin origin, ClientId client, InstanceRequest request) {
        ServiceKey service = RequestChecks.service(request);
        return switch (request.operation()) {
            case InstanceRequest.REGISTER ->
                connections
                        .register(origin, client, service, RequestChecks.instance(request.instance(), true))
                        .thenApply(done -> REGISTERED);
            case InstanceRequest.DEREGISTER ->
                deregister(origin, client, service, request.instance()).thenApply(done -> DEREGISTERED);
            default -> CompletableFuture.completedFuture(GrpcErrors.unknownOperation(request.operation()));
        };
    }

    /**
     * Clients say that an instance is ephemeral because that is what they assume, so of a persistent service the persistent one
     * is meant, too. What the client has published itself goes in any case: where a cluster was divided, it may be hidden.
     */
    private CompletionStage<@Nullable Void> deregister(
            Origin origin, ClientId client, ServiceKey service, @Nullable WireInstance instance) {
        if (instance == null) {
            return connections.deregister(origin, client, service);
        }
        String ip = instance.ip();
        int port = instance.port();
        if (!instances.isPersistent(service)) {
            return connections.deregister(origin, client, service, ip, port);
        }
        RequestChecks.address(instance);
        CompletionStage<@Nullable Void> own = connections.deregister(origin, client, service, ip, port);
        return own.thenCombine(
                instances.deregister(origin, service, new InstanceRef(ip, port, null, null)), (gone, removed) -> null);
    }
}
