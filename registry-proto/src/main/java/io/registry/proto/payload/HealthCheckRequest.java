package io.registry.proto.payload;

/** The keepalive of an idle client. */
public record HealthCheckRequest() implements ConnectionRequest {

    public static final String TYPE = "HealthCheckRequest";

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String answerType() {
        return "HealthCheckResponse";
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.healthCheck(this);
    }
}
