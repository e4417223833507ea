package io.registry.proto.payload;

/**
 * Subscribes to a service, or unsubscribes if {@code subscribe} is false.
 *
 * @param clusters comma-separated cluster names; empty for all
 */
public record SubscribeServiceRequest(
        String namespace, String serviceName, String groupName, boolean subscribe, String clusters)
        implements NamingRequest {

    public static final String TYPE = "SubscribeServiceRequest";

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String answerType() {
        return "SubscribeServiceResponse";
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.subscribeService(this);
    }
}
