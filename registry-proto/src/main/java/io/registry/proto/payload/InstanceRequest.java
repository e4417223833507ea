package io.registry.proto.payload;

import org.jspecify.annotations.Nullable;

/**
 * Registers, replaces or deregisters a connection's ephemeral instance of a service.
 *
 * @param operation valid only if {@link #REGISTER} or {@link #DEREGISTER}
 * @param instance null if the client sent none
 */
public record InstanceRequest(
        String namespace,
        String serviceName,
        String groupName,
        String operation,
        @Nullable WireInstance instance) implements NamingRequest {

    public static final String TYPE = "InstanceRequest";

    public static final String REGISTER = "registerInstance";

    public static final String DEREGISTER = "deregisterInstance";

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
        return handler.instance(this);
    }
}
