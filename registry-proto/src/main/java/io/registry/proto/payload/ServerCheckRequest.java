package io.registry.proto.payload;

/** The first request of every client. Its body is ignored. */
public record ServerCheckRequest() implements ConnectionRequest {

    public static final String TYPE = "ServerCheckRequest";

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String answerType() {
        return "ServerCheckResponse";
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.serverCheck(this);
    }
}
