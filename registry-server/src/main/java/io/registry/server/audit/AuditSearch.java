package io.registry.server.audit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One bounded search through the segments, from newest to oldest.
 *
 * <p><b>Threading</b>: confined to one thread; may run concurrently with the writer.
 */
final class AuditSearch {

    /** The bytes scanned per search, about 50 ms. Larger than a segment, so that every search makes progress. */
    private static final long READ_MAX = 16L << 20;

    /** Limits the encoded size of one page. */
    private static final long FOUND_MAX = 1L << 20;

    private final long before;
    private final LongPredicate isOfTime;
    private final Visitor visitor;

    /** The bytes of a text that each wanted entry has, one in each character. Blocks without them are not decoded. */
    private final String sought;

    private final ByteBuffer block = ByteBuffer.allocate(AuditFile.BLOCK);
    private final int[] starts = new int[AuditFile.BLOCK / AuditEntryCodec.FRAME + 1];

    private long readBytes;

    /** The lowest entry number scanned. */
    private long lowest;

    interface Visitor {
        /** Returns false to stop. */
        boolean visit(AuditEntry entry, int encodedBytes);
    }

    private AuditSearch(long before, LongPredicate isOfTime, String text, Visitor visitor) {
        this.before = before;
        this.isOfTime = isOfTime;
        this.sought = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        this.visitor = visitor;
        this.lowest = before;
    }

    static AuditPage of(AuditQuery query, List<AuditFile.Segment> segments) throws IOException {
        List<AuditEntry> found = new ArrayList<>();
        AtomicLong foundBytes = new AtomicLong();
        String text = query.service() == null
                ? Objects.requireNonNullElse(query.user(), "")
                : query.service().name();
        AuditSearch search = new AuditSearch(query.before(), query::isOfTime, text, (entry, bytes) -> {
            if (!query.fits(entry)) {
                return true;
            }
            found.add(entry);
            return found.size() < query.limit() && foundBytes.addAndGet(bytes) < FOUND_MAX;
        });
        long next = search.through(segments);
        return new AuditPage(found, next);
    }

    /** Returns the {@code before} that continues the scan, or 0 at the end of the log. */
    static long scan(List<AuditFile.Segment> segments, long before, LongPredicate isOfTime, Visitor visitor)
            throws IOException {
        return new AuditSearch(before, isOfTime, "", visitor).through(segments);
    }

    private long through(List<AuditFile.Segment> segments) throws IOException {
        for (int i = segments.size() - 1; i >= 0; i--) {
            AuditFile.Segment segment = segments.get(i);
            if (segment.first() < before && !through(segment)) {
                return lowest;
            }
        }
        return 0;
    }

    /** Returns false if a limit was reached. */
    private boolean through(AuditFile.Segment segment) throws IOException {
        FileChannel channel = open(segment);
        if (channel == null) {
            // The writer has just deleted this segment as the oldest.
            return true;
        }
        try (channel) {
            for (long start = (segment.length() - 1) / AuditFile.BLOCK * AuditFile.BLOCK;
                    start >= 0 && segment.length() > 0;
                    start -= AuditFile.BLOCK) {
                if (readBytes >= READ_MAX) {
                    return false;
                }
                int limit = AuditFile.readBlock(channel, start, segment.length(), block);
                readBytes += limit;
                if (!throughBlock(limit)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static @Nullable FileChannel open(AuditFile.Segment segment) throws IOException {
        try {
            return FileChannel.open(segment.path(), StandardOpenOption.READ);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private boolean throughBlock(int limit) {
        if (!sought.isEmpty() && !new String(block.array(), 0, limit, StandardCharsets.ISO_8859_1).contains(sought)) {
            if (AuditEntryCodec.length(block, 0, limit) > 0) {
                lowest = Math.min(lowest, AuditEntryCodec.number(block, 0));
            }
            return true;
        }
        int count = 0;
        int end = 0;
        for (int length = AuditEntryCodec.length(block, 0, limit); length > 0; ) {
            starts[count++] = end;
            end += length;
            length = AuditEntryCodec.length(block, end, limit);
        }
        starts[count] = end;
        for (int i = count - 1; i >= 0; i--) {
            if (AuditEntryCodec.number(block, starts[i]) < before && !take(starts[i], starts[i + 1] - starts[i])) {
                return false;
            }
        }
        return true;
    }

    private boolean take(int at, int length) {
        lowest = AuditEntryCodec.number(block, at);
        if (!isOfTime.test(AuditEntryCodec.atMillis(block, at))) {
            return true;
        }
        AuditEntry entry = AuditEntryCodec.entry(block, at, length);
        return entry == null || visitor.visit(entry, length);
    }
}
