package io.registry.server.http;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Decodes the value of a parameter strictly, so that no replacement characters are stored. */
public final class Utf8Text {

    private Utf8Text() {}

    /**
     * Decodes the remaining bytes, and leaves the buffer as it is.
     *
     * @throws RegistryException with the offset of the first bad byte but not the text, which may hold secrets
     */
    public static String decode(String name, ByteBuffer value) {
        ByteBuffer bytes = value.slice();
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException e) {
            throw Params.refusal(
                    UntrustedText.sanitize(name), "unreadable at byte " + bytes.position(), "text in UTF-8");
        }
    }
}
