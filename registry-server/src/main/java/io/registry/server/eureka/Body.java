package io.registry.server.eureka;

import io.registry.server.http.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

/** Collects the bytes of a response, and compresses them as they arrive. Beyond its limit it only counts. */
final class Body implements AutoCloseable {

    private static final String VARY = "Accept, Accept-Encoding";
    private static final Map<String, String> PLAIN = Map.of("Vary", VARY);
    private static final Map<String, String> COMPRESSED = Map.of("Vary", VARY, "Content-Encoding", "gzip");

    private final Encoding encoding;
    private final long bytesMax;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(2_048);
    private final OutputStream out;
    private long plainBytes;

    Body(Encoding encoding, long bytesMax) {
        this.encoding = encoding;
        this.bytesMax = bytesMax;
        try {
            this.out = encoding.gzip() ? new GZIPOutputStream(bytes, 8_192) : bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void write(String text) {
        write(text.getBytes(StandardCharsets.UTF_8));
    }

    void write(byte[] part) {
        plainBytes += part.length;
        if (isTooLarge()) {
            return;
        }
        try {
            out.write(part);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long plainBytes() {
        return plainBytes;
    }

    boolean isTooLarge() {
        return plainBytes > bytesMax;
    }

    /** Ends the body. */
    Response response() {
        close();
        return Response.shared(encoding.contentType(), bytes.toByteArray()).with(encoding.gzip() ? COMPRESSED : PLAIN);
    }

    /** Frees the compressor's native memory. */
    @Override
    public void close() {
        try {
            out.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
