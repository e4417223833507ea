package io.registry.server.core.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The recorded bytes that members of the previous release send and expect. */
public final class PeerBytes {

    private PeerBytes() {}

    /** Returns the recordings of one type, in order, as hexadecimal strings. */
    public static List<String> recorded(String type) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/peer-bytes.txt")).stream()
                .filter(line -> line.startsWith(type + " "))
                .map(line -> line.substring(type.length() + 1))
                .toList();
    }
}
