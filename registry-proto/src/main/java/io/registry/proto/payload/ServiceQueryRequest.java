package io.registry.proto.payload;

/**
 * Requests the instances of a service.
 *
 * @param cluster comma-separated cluster names; empty for all
 */
public record ServiceQueryRequest(
        String namespace, String serviceName, String groupName, String cluster, boolean healthyOnly)
        implements NamingRequest {

    public static final String TYPE = "ServiceQueryRequest";

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String answerType() {
        return "QueryServiceResponse";
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.serviceQuery(this);
    }
}
