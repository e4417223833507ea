package io.registry.server.core.member;

import io.registry.api.text.SavedText;
import io.registry.api.text.TypedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads member addresses from a file, one {@code host} or {@code host:port} per line. {@code #} starts a comment, which
 * may be in any encoding. The Nacos syntax is accepted: addresses separated by commas, and parameters after {@code ?},
 * which are ignored.
 *
 * <p>Every lookup rereads the file. New content takes effect after two identical reads, so a half-written file is not
 * used. If the file is unreadable, empty or has an invalid line, the previous addresses stay in effect.
 */
public final class MemberFile implements MemberLookup {

    private static final Logger LOG = LoggerFactory.getLogger(MemberFile.class);

    private static final int BYTES_MAX = 1 << 16;
    private static final int ADDRESSES_MAX = 64;

    private final Path file;
    private final int port;
    private final LongAdder errors = new LongAdder();
    private volatile List<String> lastGood = List.of();
    private List<String> duplicates = List.of();
    private byte @Nullable [] lastRead;
    private String lastError = "";

    /** The distinct addresses of a file, and those that occur more than once. */
    private record Listed(List<String> addresses, List<String> duplicates) {}

    /** The file need not exist yet. {@code port} applies to hosts without one. */
    public MemberFile(Path file, int port) {
        this.file = file;
        this.port = port;
    }

    @Override
    public List<String> addresses() {
        try {
            byte[] before = lastRead;
            byte[] now = readBytes();
            if (Arrays.equals(now, before)) {
                use(parse(SavedText.plain(now)));
                lastError = "";
            }
        } catch (IllegalArgumentException e) {
            String why = String.valueOf(e.getMessage());
            if (!why.equals(lastError)) {
                lastError = why;
                errors.increment();
                LOG.warn("invalid member file, keeping the previous addresses: {} kept={}", why, lastGood);
            }
        }
        return lastGood;
    }

    private void use(Listed listed) {
        if (!listed.addresses().equals(lastGood)) {
            lastGood = listed.addresses();
            LOG.info("discovered member addresses {}: file={}", lastGood, file);
        }
        if (!listed.duplicates().equals(duplicates)) {
            duplicates = listed.duplicates();
            if (!duplicates.isEmpty()) {
                LOG.warn("ignoring duplicate addresses in the member file: {} file={}", duplicates, file);
            }
        }
    }

    /**
     * Returns the current content. Counts as the first of the two identical reads.
     *
     * @throws IllegalArgumentException if the file is invalid; the message names file and line
     */
    public List<String> read() {
        return parse(SavedText.plain(readBytes())).addresses();
    }

    private byte[] readBytes() {
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new IllegalArgumentException(
                        file + ": longer than " + BYTES_MAX + " bytes (expected: a list of addresses)");
            }
            byte[] content = Files.readAllBytes(file);
            lastRead = content;
            return content;
        } catch (IOException e) {
            throw new IllegalArgumentException(file + ": " + e + " (expected: a file that can be read)", e);
        }
    }

    private Listed parse(String text) {
        Map<String, String> addresses = new LinkedHashMap<>();
        Set<String> again = new LinkedHashSet<>();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            for (String part : before('#', line).split(",", -1)) {
                String address = TypedText.strip(before('?', part));
                if (!address.isEmpty()) {
                    try {
                        String read = MemberAddress.read(address, port);
                        if (addresses.putIfAbsent(MemberAddress.canonical(read), read) != null) {
                            again.add(read);
                        }
                    } catch (IllegalArgumentException e) {
                        throw new IllegalArgumentException(file + ":" + number + ": " + e.getMessage(), e);
                    }
                }
            }
        }
        if (addresses.isEmpty() || addresses.size() > ADDRESSES_MAX) {
            throw new IllegalArgumentException(
                    file + ": " + addresses.size() + " addresses (expected: 1.." + ADDRESSES_MAX + ")");
        }
        return new Listed(List.copyOf(addresses.values()), List.copyOf(again));
    }

    private static String before(char end, String text) {
        int at = text.indexOf(end);
        return at < 0 ? text : text.substring(0, at);
    }

    /** A file with a single address may be incomplete, so it does not found a cluster. */
    @Override
    public int foundingSize() {
        return 2;
    }

    @Override
    public long errors() {
        return errors.sum();
    }

    @Override
    public String describe() {
        return file.toString();
    }
}
