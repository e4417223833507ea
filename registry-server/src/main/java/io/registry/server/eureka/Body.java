package io.registry.server.eureka;

import io.registry.server.codec.Checksum;
import io.registry.server.codec.Gzip;
import io.registry.server.http.Response;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/**
 * Collects the bytes of a response, and compresses them as they arrive. Beyond its limit it only counts.
 *
 * <p>The sections of a list are compressed independently, so that the next edition can copy those that have not changed.
 */
final class Body implements AutoCloseable {

    private static final String VARY = "Accept, Accept-Encoding";
    private static final Map<String, String> PLAIN = Map.of("Vary", VARY);
    private static final Map<String, String> COMPRESSED = Map.of("Vary", VARY, "Content-Encoding", "gzip");

    private static final byte[] NOTHING = {};

    /** Where in a response some applications lie. */
    private record Section(ApplicationList content, int offset, int length, Checksum plain) {}

    /**
     * A finished body.
     *
     * @param response null if {@code plainBytes} is beyond the limit
     * @param sections by their first application
     */
    record Edition(@Nullable Response response, long plainBytes, Map<String, Section> sections) {

        static final Edition NONE = new Edition(null, 0, Map.of());
    }

    private final Encoding encoding;
    private final long bytesMax;
    private final Edition earlier;
    private final @Nullable Deflater deflater;
    private final byte[] buffer = new byte[4_096];
    private final ByteArrayOutputStream bytes;
    private final Map<String, Section> sections = new HashMap<>();

    /** The plain bytes up to the last {@link #cut}. */
    private Checksum done = Checksum.EMPTY;

    private final CRC32 crcSinceCut = new CRC32();
    private long plainBytes;

    /** {@code earlier} has the same encoding. */
    Body(Encoding encoding, long bytesMax, Edition earlier) {
        this.encoding = encoding;
        this.bytesMax = bytesMax;
        this.earlier = earlier;
        this.deflater = encoding.gzip() ? new Deflater(Deflater.DEFAULT_COMPRESSION, true) : null;
        Response last = earlier.response();
        this.bytes = new ByteArrayOutputStream(buffer.length + (last == null ? 0 : last.shared().length));
        if (encoding.gzip()) {
            bytes.writeBytes(Gzip.begin(NOTHING));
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
        if (deflater == null) {
            bytes.writeBytes(part);
        } else {
            crcSinceCut.update(part);
            deflater.setInput(part);
            deflate(deflater, Deflater.NO_FLUSH);
        }
    }

    /** Copies a section from the earlier edition, or else lets {@code writer} write it. */
    void section(ApplicationList content, Runnable writer) {
        cut();
        String first = content.applications().firstKey();
        Section known = earlier.sections().get(first);
        Response source = earlier.response();
        int offset = bytes.size();
        Checksum plain;
        if (source != null && known != null && known.content().equals(content)) {
            bytes.write(source.shared(), known.offset(), known.length());
            plain = known.plain();
            plainBytes += plain.length();
            done = done.followedBy(plain);
        } else {
            writer.run();
            plain = cut();
        }
        sections.put(first, new Section(content, offset, bytes.size() - offset, plain));
    }

    boolean isTooLarge() {
        return plainBytes > bytesMax;
    }

    Edition finish() {
        if (isTooLarge()) {
            return new Edition(null, plainBytes, Map.of());
        }
        cut();
        if (deflater != null) {
            bytes.writeBytes(Gzip.end(done, NOTHING));
        }
        Response response = Response.shared(encoding.contentType(), bytes.toByteArray());
        return new Edition(response.with(encoding.gzip() ? COMPRESSED : PLAIN), plainBytes, sections);
    }

    /** Frees the compressor's native memory. */
    @Override
    public void close() {
        if (deflater != null) {
            deflater.end();
        }
    }

    /** Makes what follows independent of what was written, and returns the checksum since the last cut. */
    private Checksum cut() {
        if (deflater != null) {
            deflate(deflater, Deflater.FULL_FLUSH);
        }
        Checksum part = Checksum.of(crcSinceCut, plainBytes - done.length());
        crcSinceCut.reset();
        done = done.followedBy(part);
        return part;
    }

    private void deflate(Deflater from, int flush) {
        int count;
        do {
            count = from.deflate(buffer, 0, buffer.length, flush);
            bytes.write(buffer, 0, count);
        } while (count == buffer.length || !from.needsInput());
    }
}
