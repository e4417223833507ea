package io.registry.api;

import java.time.Duration;

/**
 * A client's metrics since its creation. Clients that share a connection share them.
 *
 * @param connections the number of connections established; 0 over HTTP
 * @param pushes the number of pushes received; 0 over HTTP
 * @param repetitions the number of requests resent after a reconnect, a failure or lost server state
 * @param refusals the number of rejected registrations, subscriptions and watches
 * @param answered the number of requests that got a response, successful or not
 * @param unanswered the number of requests that got no response in time
 * @param answerTime the total latency of the answered requests
 * @param services the current number of cached services
 */
public record ClientFigures(
        long connections,
        long pushes,
        long repetitions,
        long refusals,
        long answered,
        long unanswered,
        Duration answerTime,
        int services) {}
