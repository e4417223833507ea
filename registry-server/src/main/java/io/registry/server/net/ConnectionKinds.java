package io.registry.server.net;

import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Decides whether a port accepts plain text, and counts connections by kind. Thread-safe. */
final class ConnectionKinds {

    /** The first byte of a TLS handshake. Neither HTTP/2 nor the Raft port's protocol starts with it. */
    static final int TLS_HANDSHAKE = 0x16;

    private final boolean tlsRequired;
    private final LongAdder encrypted = new LongAdder();
    private final LongAdder plain = new LongAdder();
    private final LongAdder refused = new LongAdder();

    ConnectionKinds(boolean tlsRequired) {
        this.tlsRequired = tlsRequired;
    }

    void encrypted(boolean taken) {
        (taken ? encrypted : refused).increment();
    }

    /** Counts a plain-text connection and returns whether it is accepted. */
    boolean takesPlain() {
        (tlsRequired ? refused : plain).increment();
        return !tlsRequired;
    }

    /** Returns the counters {@code tls}, {@code plain} and {@code refused}. */
    Map<String, LongAdder> counts() {
        return Map.of("tls", encrypted, "plain", plain, "refused", refused);
    }
}
