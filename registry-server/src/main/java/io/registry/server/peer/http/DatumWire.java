package io.registry.server.peer.http;

import java.time.Duration;

/** The protocol constants of {@value #PATH}. */
final class DatumWire {

    /** Relative to the context path. Nacos 1.x replicates through the same path. */
    static final String PATH = "/v1/ns/distro/datum";

    static final String METHOD = "PUT";

    /** The link's id. The opening request omits it and receives it in the response. */
    static final String STREAM = "Registry-Stream";

    /** The sequence number of a request that sends frames, from 1 on each link. A retry keeps its number. */
    static final String SEND = "Registry-Say";

    /** The sequence number of a long poll, counted separately. */
    static final String POLL = "Registry-Listen";

    /**
     * The link's retry count for this kind of request; omitted if 0. Of two copies of a request, the one with the
     * higher count is current, whichever arrives first.
     */
    static final String REPEATS = "Registry-Repeats";

    /** Marks the caller's last frames and the responses that follow them. */
    static final String LAST = "Registry-Last";

    static final String TRUE = "true";
    static final String FRAMES = "application/x-protobuf";
    static final String TEXT = "text/plain;charset=UTF-8";

    /** The frames were processed; for a poll, the body holds zero or more frames. */
    static final int PROCESSED = 200;

    /** The frames arrived but are not processed yet. The caller repeats the number with an empty body. */
    static final int ARRIVED = 202;

    /** The member does not use the HTTP transport. */
    static final int OFF = 501;

    /** The length of a link id in hexadecimal digits. */
    static final int STREAM_DIGITS = 32;

    /** How long a request is held at most, so that proxies do not time it out. */
    static final Duration HOLD = Duration.ofSeconds(5);

    /** The callee's idle timeout. A live caller always has a request in flight. */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(15);

    /** The caller's timeout for a poll, which is held for at most {@link #HOLD}. */
    static final Duration POLL_TIMEOUT = Duration.ofSeconds(15);

    /** The caller's timeout for sending, which allows for a large body. */
    static final Duration SEND_TIMEOUT = Duration.ofSeconds(30);

    private DatumWire() {}

    static boolean isStream(String text) {
        return text.length() == STREAM_DIGITS
                && text.chars().allMatch(c -> c >= '0' && c <= '9' || c >= 'a' && c <= 'f');
    }
}
