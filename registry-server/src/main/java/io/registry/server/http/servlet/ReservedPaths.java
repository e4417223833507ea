package io.registry.server.http.servlet;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The paths of probes, diagnosis and members, which may use capacity that other requests cannot. Immutable. */
public final class ReservedPaths {

    /** Longer than any method and reserved path. */
    private static final int START_BYTES_MAX = 128;

    private final Set<String> uris;
    private final Set<String> slowUris;

    /**
     * Both include the context path.
     *
     * @param slowUris further paths, whose requests can wait for a login, other members or their reader
     */
    public ReservedPaths(Collection<String> uris, Collection<String> slowUris) {
        this.uris = Set.copyOf(uris);
        this.slowUris = Set.copyOf(slowUris);
    }

    /** Returns the same paths under another context path. */
    ReservedPaths moved(String from, String to) {
        UnaryOperator<String> move = uri -> to + uri.substring(from.length());
        return new ReservedPaths(
                uris.stream().map(move).toList(), slowUris.stream().map(move).toList());
    }

    boolean contains(String uri) {
        return uris.contains(uri) || slowUris.contains(uri);
    }

    /** Returns whether unparsed bytes begin a request for a reserved path. Consumes none of them. */
    boolean isRequestedBy(ByteBuffer received) {
        return contains(uri(received));
    }

    /** Like {@link #isRequestedBy}, for the slow paths only. */
    boolean isSlowRequestedBy(ByteBuffer received) {
        return slowUris.contains(uri(received));
    }

    private static String uri(ByteBuffer received) {
        byte[] start = new byte[Math.min(received.remaining(), START_BYTES_MAX)];
        received.get(received.position(), start);
        String[] parts = new String(start, StandardCharsets.ISO_8859_1).split("[ ?]", 3);
        return parts.length == 3 ? parts[1] : "";
    }
}
