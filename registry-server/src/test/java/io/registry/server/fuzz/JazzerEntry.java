package io.registry.server.fuzz;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What Jazzer calls. The first byte of an input chooses one parser of the {@link FuzzTarget}, which gets the rest. */
@NullMarked
public final class JazzerEntry {

    private static List<Parser> parsers = List.of();

    private JazzerEntry() {}

    /** Takes the name of the target, and the directory of its corpus, to which it adds the seeds. */
    public static void fuzzerInitialize(String[] arguments) throws Exception {
        parsers = FuzzTarget.valueOf(arguments[0]).parsers();
        int count = 0;
        for (int i = 0; i < parsers.size(); i++) {
            for (byte[] seed : parsers.get(i).seeds()) {
                byte[] input = ByteBuffer.allocate(1 + seed.length)
                        .put((byte) i)
                        .put(seed)
                        .array();
                Files.write(Path.of(arguments[1], "seed-" + count++), input);
            }
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws Throwable {
        if (input.length > 0) {
            parsers.get(Byte.toUnsignedInt(input[0]) % parsers.size())
                    .reads(Arrays.copyOfRange(input, 1, input.length));
        }
    }
}
