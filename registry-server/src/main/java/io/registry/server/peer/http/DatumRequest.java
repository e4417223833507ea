package io.registry.server.peer.http;

import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;

/**
 * The parsed headers of a request.
 *
 * @param stream the link's id; null if the request opens a link
 * @param sends true if the request sends frames, false if it polls for them
 * @param repeats how many retries of this kind of request the link has had
 * @param last whether the caller sends nothing afterwards
 */
record DatumRequest(@Nullable String stream, boolean sends, long number, long repeats, boolean last) {

    /** Enough for a request a microsecond, for ten thousand years. */
    private static final int DIGITS_MAX = 18;

    static DatumRequest of(HttpServletRequest request) throws Malformed {
        String stream = request.getHeader(DatumWire.STREAM);
        if (stream != null && !DatumWire.isStream(stream)) {
            throw new Malformed(
                    DatumWire.STREAM + ": malformed (expected: " + DatumWire.STREAM_DIGITS + " hexadecimal digits)");
        }
        String sends = request.getHeader(DatumWire.SEND);
        String polls = request.getHeader(DatumWire.POLL);
        if ((sends == null) == (polls == null)) {
            throw new Malformed(DatumWire.SEND + ", " + DatumWire.POLL + ": " + (sends == null ? "none" : "both")
                    + " (expected: one of them)");
        }
        long number = sends == null ? number(DatumWire.POLL, polls) : number(DatumWire.SEND, sends);
        if (stream == null && (sends == null || number != 1)) {
            throw new Malformed(DatumWire.STREAM + ": none (expected: one, but for " + DatumWire.SEND + ": 1)");
        }
        String repeated = request.getHeader(DatumWire.REPEATS);
        long repeats = repeated == null ? 0 : number(DatumWire.REPEATS, repeated);
        return new DatumRequest(
                stream, sends != null, number, repeats, DatumWire.TRUE.equals(request.getHeader(DatumWire.LAST)));
    }

    private static long number(String header, @Nullable String text) throws Malformed {
        if (text == null
                || text.isEmpty()
                || text.length() > DIGITS_MAX
                || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new Malformed(header + ": malformed (expected: a number from 1)");
        }
        return Long.parseLong(text);
    }

    /** The headers are invalid. */
    static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        Malformed(String message) {
            super(message);
        }
    }
}
