package io.registry.server.testkit;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;

/** Looks into the snapshot of ephemeral instances in a data directory. */
public final class SavedInstances {
    private SavedInstances() {}

    /** Returns whether a snapshot exists and holds an ASCII text. */
    public static boolean contain(Path directory, String text) {
        byte[] stored = stored(directory);
        try (InputStream in = isGzip(stored)
                ? new GZIPInputStream(new ByteArrayInputStream(stored))
                : new ByteArrayInputStream(stored)) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).contains(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static boolean areCompressed(Path directory) {
        return isGzip(stored(directory));
    }

    private static boolean isGzip(byte[] stored) {
        return stored.length > 1 && stored[0] == 0x1f && stored[1] == (byte) 0x8b;
    }

    private static byte[] stored(Path directory) {
        Path file = directory.resolve("ephemeral.snapshot");
        try {
            return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
