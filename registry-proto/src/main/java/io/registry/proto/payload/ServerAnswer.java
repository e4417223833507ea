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

    /**
     * The response to a configuration query. The other components are empty unless it succeeded.
     *
     * @param modifiedMillis when the text was published, by a server's clock
     */
    record Config(Ack ack, String text, String type, String md5, long modifiedMillis) implements ServerAnswer {

        /** Whether the entry does not exist. In a response of another type, this code means "not ready". */
        public boolean isAbsent() {
            return ack.type().equals("ConfigQueryResponse") && ack.errorCode() == 300;
        }

        /** Whether Nacos is writing the entry just now. It reports that with the code of an invalid parameter. */
        public boolean isBeingModified() {
            String message = ack.message();
            return !ack.succeeded() && message != null && message.contains("is being modified");
        }

        @Override
        public String toString() {
            return "Config[" + ack + ", ***]";
        }
    }

    /**
     * The response to a listen request.
     *
     * @param entries those whose MD5 differs from the client's
     * @param denied those that the client may not read; Nacos names none
     * @param undecided whether further entries differ, which a member that may lag does not name
     */
    record StaleConfigs(Ack ack, List<ConfigRequest.Entry> entries, List<ConfigRequest.Entry> denied, boolean undecided)
            implements ServerAnswer {}
}
