package io.registry.api;

import java.util.List;
import java.util.Map;

/**
 * Compares the application's desired state with the state acknowledged on the current connection.
 *
 * @param state the connection state
 * @param server the connected server as {@code host:port}, with its HTTP port; empty if there is none
 * @param registrations the number of services in which this client registers ephemeral instances
 * @param registered how many of those the server has acknowledged in their current state
 * @param subscriptions the number of subscribed services
 * @param subscribed how many of those the server has acknowledged
 * @param refused the server's error message for each rejected registration, subscription or watch. The client retries
 *     them with backoff; a malformed gRPC request only after a reconnect, a login or a change
 */
public record ClientStatus(
        State state,
        String server,
        int registrations,
        int registered,
        int subscriptions,
        int subscribed,
        Map<String, String> refused) {

    /** The connection state. */
    public enum State {
        /** No server has been reached yet. */
        STARTING,
        /** A server is connected. */
        CONNECTED,
        /** The client is reconnecting. */
        SWITCHING,
        /** The client was closed. */
        CLOSED
    }

    public ClientStatus {
        refused = Map.copyOf(refused);
    }

    /** Returns whether a server is connected and has acknowledged all registrations and subscriptions. */
    public boolean healthy() {
        return state == State.CONNECTED && registered == registrations && subscribed == subscriptions;
    }

    /** Returns diagnostic lines; none if {@link #healthy()}. */
    public List<String> problems() {
        return healthy()
                ? List.of()
                : List.of(
                        "connection: " + state,
                        "registered: " + registered + " of " + registrations,
                        "subscribed: " + subscribed + " of " + subscriptions,
                        "refused: " + refused);
    }
}
