package io.registry.proto.payload;

import io.registry.api.select.Avoided;
import java.util.List;

/**
 * Says which instances of a service a consumer avoids, and replaces the connection's last report on that service. This is
 * an extension to the Nacos protocol; send it only to servers that announce {@link #ABILITY}.
 */
public record AvoidanceRequest(String namespace, String serviceName, String groupName, List<Avoided> avoided)
        implements NamingRequest {

    public static final String TYPE = "AvoidanceRequest";
    public static final String ABILITY = "reportAvoided";

    /** The addresses of one report. */
    public static final int AVOIDED_MAX = 100;

    public AvoidanceRequest {
        avoided = List.copyOf(avoided);
    }

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String answerType() {
        return "AvoidanceResponse";
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.avoidance(this);
    }
}
