package io.registry.server.console;

import java.util.List;
import java.util.stream.Stream;

/**
 * Subscriptions whose acknowledgement does not prove that calls to an address have ended.
 *
 * @param reason {@code udp}: a push may be lost; {@code mirror}: it serves the consumers of another site;
 *     {@code last-instance}: the address has left its service, but the subscriber may have ignored the empty list
 * @param consumers the first, each with its application and address
 */
record Unconfirmed(String reason, int count, List<String> consumers) {

    static final String LAST_INSTANCE = "last-instance";

    private static final int NAMED_MAX = 8;

    Unconfirmed plus(Unconfirmed other) {
        return new Unconfirmed(
                reason,
                count + other.count,
                Stream.concat(consumers.stream(), other.consumers.stream())
                        .distinct()
                        .sorted()
                        .limit(NAMED_MAX)
                        .toList());
    }
}
