package io.registry.proto.payload;

/** Requests one page of a group's service names; {@code pageNo} counts from 1. */
public record ServiceListRequest(String namespace, String serviceName, String groupName, int pageNo, int pageSize)
        implements NamingRequest {

    public static final String TYPE = "ServiceListRequest";

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String answerType() {
        return "ServiceListResponse";
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.serviceList(this);
    }
}
