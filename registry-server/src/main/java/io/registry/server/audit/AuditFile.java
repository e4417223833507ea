package io.registry.server.audit;

import io.registry.server.storage.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores entries in segments and deletes the oldest at the size limit. A segment consists of blocks. Frames never cross
 * a block boundary, so it can be read backwards without an index. Its file name is the number of its first entry.
 *
 * <p><b>Threading</b>: one writing thread; {@link #segments} from any thread.
 */
final class AuditFile {

    /** The field limits keep every frame below this size. */
    static final int BLOCK = 1 << 16;

    /** The number of segments, unless they would exceed {@link #SEGMENT_MAX} bytes. */
    private static final int SEGMENTS = 16;

    private static final long SEGMENT_MAX = 8L << 20;
    private static final String SUFFIX = ".flight";
    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);

    /**
     * The readable part of a segment.
     *
     * @param first the number of its first entry
     * @param length the bytes written so far
     */
    record Segment(long first, Path path, long length) {

        Segment to(long end) {
            return new Segment(first, path, end);
        }
    }

    private final Path directory;
    private final long bytesMax;
    private final long segmentBytes;
    private final byte[] buffer = new byte[4 * BLOCK];
    private final AuditEntryCodec codec = new AuditEntryCodec(buffer);
    private volatile List<Segment> segments = List.of();
    private FileChannel channel;
    private int size;
    private long position;
    private long next;

    private AuditFile(Path directory, long bytes) throws IOException {
        this.directory = directory;
        this.segmentBytes = Math.max(BLOCK, Math.min(SEGMENT_MAX, bytes / SEGMENTS) / BLOCK * BLOCK);
        this.bytesMax = Math.max(2 * segmentBytes, bytes);
        PrivateFiles.makeDirectory(directory);
        List<Segment> found = find(directory);
        makeRoom(found, 0);
        if (found.isEmpty()) {
            this.next = 1;
            this.channel = begin(found);
        } else {
            Segment newest = found.get(found.size() - 1);
            this.channel = FileChannel.open(newest.path(), StandardOpenOption.READ, StandardOpenOption.WRITE);
            try {
                recover(newest);
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
            found.set(found.size() - 1, newest.to(position));
            this.segments = List.copyOf(found);
        }
    }

    /** Opens the segments for appending and truncates a torn last entry. */
    static AuditFile open(Path directory, long bytes) throws IOException {
        return new AuditFile(directory, bytes);
    }

    private static List<Segment> find(Path directory) throws IOException {
        List<Path> paths;
        try (Stream<Path> files = Files.list(directory)) {
            paths = files.filter(file -> file.getFileName().toString().matches("\\d{19}\\" + SUFFIX))
                    .sorted()
                    .toList();
        }
        List<Segment> found = new ArrayList<>();
        for (Path path : paths) {
            String name = path.getFileName().toString();
            long first = Long.parseLong(name.substring(0, name.length() - SUFFIX.length()));
            found.add(new Segment(first, path, Files.size(path)));
        }
        return found;
    }

    /** Finds the end of the newest segment, discarding trailing blocks without a valid entry. */
    private void recover(Segment newest) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(BLOCK);
        long start = newest.length() == 0 ? 0 : (newest.length() - 1) / BLOCK * BLOCK;
        next = newest.first();
        position = 0;
        while (position == 0 && start >= 0) {
            int limit = readBlock(channel, start, newest.length(), block);
            int at = 0;
            int length = AuditEntryCodec.length(block, at, limit);
            // A lower number is a leftover of a failed write that was partly overwritten.
            while (length > 0 && AuditEntryCodec.number(block, at) >= next) {
                next = AuditEntryCodec.number(block, at) + 1;
                at += length;
                length = AuditEntryCodec.length(block, at, limit);
            }
            position = at == 0 ? 0 : start + at;
            start -= BLOCK;
        }
        if (position < newest.length()) {
            LOG.info(
                    "audit log: truncating an incomplete entry: file={} bytes={}",
                    newest.path().getFileName(),
                    newest.length() - position);
            channel.truncate(position);
        }
    }

    /** Reads a possibly partial block and returns its length. */
    static int readBlock(FileChannel channel, long start, long end, ByteBuffer block) throws IOException {
        int limit = (int) Math.min(BLOCK, end - start);
        block.clear().limit(limit);
        while (block.hasRemaining()) {
            if (channel.read(block, start + block.position()) < 0) {
                break;
            }
        }
        return block.position();
    }

    /** Returns the segments, the oldest first. From any thread. */
    List<Segment> segments() {
        return segments;
    }

    /** Returns the total size of the segments. From any thread. */
    long bytes() {
        return segments.stream().mapToLong(Segment::length).sum();
    }

    /**
     * Appends entries.
     *
     * @return the number written; after a disk failure the rest are lost
     * @throws IOException if none was written
     */
    int append(List<AuditEntry> entries) throws IOException {
        int written = 0;
        try {
            rollIfDeleted();
            for (int i = 0; i < entries.size(); i++) {
                if (buffer.length - size < BLOCK) {
                    flush();
                    written = i;
                }
                int length = codec.frame(entries.get(i), next, size);
                long end = position + size;
                long room = BLOCK - end % BLOCK;
                boolean crosses = length > room;
                boolean full = end + (crosses ? room : 0) + length > segmentBytes;
                if (crosses || full) {
                    int start = size;
                    flush();
                    written = i;
                    System.arraycopy(buffer, start, buffer, 0, length);
                    position = end + room;
                    if (full) {
                        roll();
                    }
                }
                size += length;
                next++;
            }
            flush();
            return entries.size();
        } catch (IOException | RuntimeException e) {
            size = 0;
            truncate();
            if (written == 0) {
                throw e;
            }
            return written;
        }
    }

    private void flush() throws IOException {
        ByteBuffer whole = ByteBuffer.wrap(buffer, 0, size);
        long at = position;
        while (whole.hasRemaining()) {
            at += channel.write(whole, at);
        }
        size = 0;
        if (at > position) {
            position = at;
            List<Segment> all = new ArrayList<>(segments);
            all.set(all.size() - 1, all.get(all.size() - 1).to(position));
            segments = List.copyOf(all);
        }
    }

    /** Truncates a failed write, to free its space and keep it from being read after a restart. */
    private void truncate() {
        try {
            if (channel.size() > position) {
                channel.truncate(position);
            }
        } catch (IOException e) {
            LOG.debug("audit log: failed to truncate", e);
        }
    }

    private void roll() throws IOException {
        List<Segment> kept = new ArrayList<>(segments);
        makeRoom(kept, segmentBytes);
        segments = List.copyOf(kept);
        FileChannel old = channel;
        channel = begin(kept);
        old.close();
    }

    /** Starts a new segment if the current file was deleted, because searches could not open it. */
    private void rollIfDeleted() throws IOException {
        List<Segment> kept = new ArrayList<>(segments);
        if (Files.exists(kept.get(kept.size() - 1).path())) {
            return;
        }
        kept.removeIf(segment -> !Files.exists(segment.path()));
        FileChannel old = channel;
        channel = begin(kept);
        old.close();
    }

    /** Deletes the oldest segments until {@code more} bytes fit; always keeps the newest. */
    private void makeRoom(List<Segment> kept, long more) throws IOException {
        long sum = more;
        for (Segment segment : kept) {
            sum += segment.length();
        }
        while (sum > bytesMax && kept.size() > 1) {
            Segment oldest = kept.remove(0);
            Files.deleteIfExists(oldest.path());
            sum -= oldest.length();
        }
    }

    private FileChannel begin(List<Segment> kept) throws IOException {
        // An operator may have deleted the directory to free space.
        PrivateFiles.makeDirectory(directory);
        Path path = directory.resolve(String.format(Locale.ROOT, "%019d", next) + SUFFIX);
        FileChannel begun = PrivateFiles.create(path);
        List<Segment> all = new ArrayList<>(kept);
        all.add(new Segment(next, path, 0));
        segments = List.copyOf(all);
        position = 0;
        return begun;
    }

    void close() throws IOException {
        channel.force(false);
        channel.close();
    }
}
