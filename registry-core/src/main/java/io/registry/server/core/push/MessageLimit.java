package io.registry.server.core.push;

import io.registry.server.core.service.ServiceAnswer;

/**
 * The largest message that a client receives. A larger one would end its call or its stream.
 *
 * @param declared whether the client declared the limit; otherwise the server assumes it
 */
public record MessageLimit(long bytes, boolean declared) {

    /** For transports that handle large lists themselves. */
    public static final MessageLimit NONE = new MessageLimit(Long.MAX_VALUE, false);

    /** More than any response or push needs around a list, excluding the names. */
    private static final int ENVELOPE_BYTES = 2_048;

    /** The longest JSON escape. */
    private static final int CHARACTER_BYTES = 6;

    /**
     * Returns an upper bound for the size of every message that carries the list or a delta to it, without encoding
     * anything. Responses and pushes share the bound, so a client that gets one also gets the other.
     */
    public static long sizeOf(ServiceAnswer list) {
        long characters = (long) list.service().group().length()
                + list.service().name().length()
                + list.clusters().length();
        return list.payload().length() + ENVELOPE_BYTES + CHARACTER_BYTES * characters;
    }

    public boolean admits(ServiceAnswer list) {
        return sizeOf(list) <= bytes;
    }

    /** Explains why a list is not sent. */
    public String refusal(ServiceAnswer list) {
        return refusal("list of " + list.service(), sizeOf(list), "register fewer instances or less metadata");
    }

    /**
     * Explains why a message is not sent.
     *
     * @param remedy how to make the message smaller
     */
    public String refusal(String what, long size, String remedy) {
        return what + ": " + size + " bytes (expected: at most " + bytes + ", the client's message limit); " + remedy
                + ", or raise " + settings();
    }

    /** Names the settings that raise the limit. */
    public String settings() {
        return declared
                ? "the client's property registry.max-message-bytes"
                : "both nacos-client's system property nacos.remote.client.grpc.maxinbound.message.size and the"
                        + " server's registry.limits.grpc-client-message";
    }
}
