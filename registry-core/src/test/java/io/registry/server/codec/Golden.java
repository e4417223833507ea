package io.registry.server.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.Properties;

/**
 * Bytes that earlier servers wrote, in {@code golden/formats.properties}. They are on users' disks and travel between
 * members of different versions, so a line may be added to that file but never changed.
 */
public final class Golden {
    private Golden() {}

    /** Asserts that today's encoding equals the recorded one, and returns it for decoding. */
    public static byte[] verified(String name, byte[] encoded) throws IOException {
        Properties recorded = new Properties();
        try (InputStream in = Golden.class.getResourceAsStream("/golden/formats.properties")) {
            recorded.load(in);
        }
        assertThat(HexFormat.of().formatHex(encoded))
                .as("%s in golden/formats.properties", name)
                .isEqualTo(recorded.getProperty(name));
        return encoded;
    }
}
