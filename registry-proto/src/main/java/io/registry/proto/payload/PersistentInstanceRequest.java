package io.registry.proto.payload;

import org.jspecify.annotations.Nullable;

/**
 * Registers, replaces or deregisters an instance that outlives its connection.
 *
 * @param operation valid only if {@link InstanceRequest#REGISTER} or {@link InstanceRequest#DEREGISTER}
 * @param instance null if the client sent none
 */
public record PersistentInstanceRequest(
        String namespace,
        String serviceName,
        String groupName,
        String operation,
        @Nullable WireInstance instance) implements NamingRequest {

    public static final String TYPE = "PersistentInstanceRequest";

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String answerType() {
        return "InstanceResponse";
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.persistentInstance(this);
    }
}
