package io.registry.server.http;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Set;

/** The paths of probes, diagnosis and members, which may use capacity that other requests cannot. Immutable. */
public final class ReservedPaths {

    /** Longer than any method and reserved path. */
    private static final int START_BYTES_MAX = 128;

    private final Set<String> uris;

    /** {@code uris} include the context path. */
    public ReservedPaths(Collection<String> uris) {
        this.uris = Set.copyOf(uris);
    }

    boolean contains(String uri) {
        return uris.contains(uri);
    }

    /** Returns whether unparsed bytes begin a request for a reserved path. Consumes none of them. */
    boolean isRequestedBy(ByteBuffer received) {
        byte[] start = new byte[Math.min(received.remaining(), START_BYTES_MAX)];
        received.get(received.position(), start);
        String[] parts = new String(start, StandardCharsets.ISO_8859_1).split("[ ?]", 3);
        return parts.length == 3 && contains(parts[1]);
    }
}
