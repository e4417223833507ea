package io.registry.proto.payload;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The first message of a stream. It has no response, but a client that negotiates gets a setup acknowledgement.
 *
 * @param clientVersion may be empty
 * @param tenant no known client sets it
 * @param labels source, module and other client attributes; unmodifiable
 * @param abilityTable null if the client does not negotiate, which differs from empty
 */
public record ConnectionSetupRequest(
        String clientVersion,
        String tenant,
        Map<String, String> labels,
        @Nullable Map<String, Boolean> abilityTable) implements ConnectionRequest {

    public static final String TYPE = "ConnectionSetupRequest";

    /** The label for the connection's purpose. */
    public static final String LABEL_MODULE = "module";

    /** The value of {@link #LABEL_MODULE} on connections that carry naming. */
    public static final String MODULE_NAMING = "naming";

    /** The label for the kind of peer: {@code sdk}, or {@code cluster} for a server. */
    public static final String LABEL_SOURCE = "source";

    /** The label that holds the name of the application. */
    public static final String LABEL_APP = "AppName";

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String answerType() {
        return "SetupAckResponse";
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.connectionSetup(this);
    }
}
