package io.registry.proto.payload;

import java.util.List;

/**
 * Replaces a connection's ephemeral instances of a service.
 *
 * @param operation valid only if {@link #BATCH_REGISTER}
 * @param instances in the client's order; may be empty; unmodifiable
 */
public record BatchInstanceRequest(
        String namespace, String serviceName, String groupName, String operation, List<WireInstance> instances)
        implements NamingRequest {

    public static final String TYPE = "BatchInstanceRequest";

    public static final String BATCH_REGISTER = "batchRegisterInstance";

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String answerType() {
        return "BatchInstanceResponse";
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.batchInstance(this);
    }
}
