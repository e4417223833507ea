package io.registry.proto.payload;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A unary response that carries data. */
public sealed interface ServerAnswer {

    /** Returns the status. */
    Ack ack();

    /**
     * The response to a server check.
     *
     * @param supportAbilityNegotiation whether the server will acknowledge the setup
     */
    record Check(Ack ack, String connectionId, boolean supportAbilityNegotiation) implements ServerAnswer {}

    /** The response to a query or subscription; {@code service} is null if the server sent none. */
    record Service(Ack ack, @Nullable WireService service) implements ServerAnswer {}

    /**
     * The response to a wait for subscribers.
     *
     * @param subscribers number of subscribed clients
     * @param missingCount how many did not acknowledge in time
     * @param missing those clients; may be truncated; unmodifiable
     */
    record Subscribers(Ack ack, int subscribers, int missingCount, List<String> missing) implements ServerAnswer {}

    /**
     * A page of services.
     *
     * @param count the total across all pages
     * @param names bare service names; unmodifiable
     */
    record Services(Ack ack, int count, List<String> names) implements ServerAnswer {}
}
