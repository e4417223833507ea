package io.registry.server.cluster;

import io.registry.server.codec.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Addresses in a file, one {@code host} or {@code host:port} a line; what follows a {@code #} is a comment, in whatever
 * encoding. Lines of Nacos are taken: several addresses with commas between, and parameters behind a {@code ?}, which say
 * nothing here.
 *
 * <p>The file is read anew each time it is asked for. What is in it counts when two looks in a row have found the same, so
 * that nothing is taken from one that is being written. One that cannot be read, has a line that is no address or has none
 * at all counts as a whole for nothing, and the addresses before hold.
 */
public final class MemberFile implements MemberLookup {

    private static final Logger LOG = LoggerFactory.getLogger(MemberFile.class);

    /** Blanks and what nobody sees, as it comes along from a page that an address is copied from. */
    private static final Pattern AROUND = Pattern.compile("^[\\s\\p{Z}\\p{Cf}]+|[\\s\\p{Z}\\p{Cf}]+$");

    private static final int BYTES_MAX = 1 << 16;
    private static final int ADDRESSES_MAX = 64;

    private final Path file;
    private final int port;
    private final LongAdder errors = new LongAdder();
    private volatile List<String> good = List.of();
    private List<String> repeated = List.of();
    private byte @Nullable [] seen;
    private String trouble = "";

    /** What a file lists: each address once, and those that are there again. */
    private record Listed(List<String> addresses, List<String> repeated) {}

    /**
     * Makes the lookup; the file need not be there yet.
     *
     * @param port the port of hosts that stand alone
     */
    public MemberFile(Path file, int port) {
        this.file = file;
        this.port = port;
    }

    @Override
    public List<String> addresses() {
        try {
            byte[] before = seen;
            byte[] now = look();
            if (Arrays.equals(now, before)) {
                use(parse(SavedText.of(now)));
                trouble = "";
            }
        } catch (IllegalArgumentException e) {
            String why = String.valueOf(e.getMessage());
            if (!why.equals(trouble)) {
                trouble = why;
                errors.increment();
                LOG.warn("the list of members is not used, and the one before is kept: {} kept={}", why, good);
            }
        }
        return good;
    }

    private void use(Listed listed) {
        if (!listed.addresses().equals(good)) {
            good = listed.addresses();
            LOG.info("members are looked for at {}: file={}", good, file);
        }
        if (!listed.repeated().equals(repeated)) {
            repeated = listed.repeated();
            if (!repeated.isEmpty()) {
                LOG.warn(
                        "the list of members has addresses more than once, which count once: {} file={}",
                        repeated,
                        file);
            }
        }
    }

    /**
     * Reads the file as it is now, which is a first look at it.
     *
     * @throws IllegalArgumentException where it cannot be used; the message names file and line
     */
    public List<String> read() {
        return parse(SavedText.of(look())).addresses();
    }

    private byte[] look() {
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new IllegalArgumentException(
                        file + ": longer than " + BYTES_MAX + " bytes (expected: a list of addresses)");
            }
            byte[] content = Files.readAllBytes(file);
            seen = content;
            return content;
        } catch (IOException e) {
            throw new IllegalArgumentException(file + ": " + e + " (expected: a file that can be read)", e);
        }
    }

    private Listed parse(String text) {
        Set<String> addresses = new LinkedHashSet<>();
        Set<String> again = new LinkedHashSet<>();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            for (String part : before('#', line).split(",", -1)) {
                String address = AROUND.matcher(before('?', part)).replaceAll("");
                if (!address.isEmpty()) {
                    try {
                        String read = MemberAddress.read(address, port);
                        if (!addresses.add(read)) {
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
        return new Listed(List.copyOf(addresses), List.copyOf(again));
    }

    private static String before(char end, String text) {
        int at = text.indexOf(end);
        return at < 0 ? text : text.substring(0, at);
    }

    /** Two at least: one node is no cluster, and its file may only not be complete yet. */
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
