package io.registry.server.grpc;

import io.registry.proto.codec.ConfigAnswers;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.server.codec.Deflated;
import io.registry.server.core.config.EncodedTexts;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts.Served;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes and compresses the response to a configuration query, once for all clients that get the same text.
 *
 * <p><b>Threading</b>: any thread.
 */
final class TextResponses {

    /** G1 would round a long array up to whole regions, to twice what the {@link OutboundBudget} counts. */
    private static final int CHUNK_BYTES = 32 * 1024;

    private static final byte[] GAP = {};

    /** The ways in which one text is sent. */
    private enum Form {
        PLAIN,
        GZIP,
        PLAIN_WITHOUT_TAG,
        GZIP_WITHOUT_TAG;

        static Form of(ListCompression compression, boolean withoutTag) {
            if (compression == ListCompression.GZIP) {
                return withoutTag ? GZIP_WITHOUT_TAG : GZIP;
            }
            return withoutTag ? PLAIN_WITHOUT_TAG : PLAIN;
        }
    }

    private record Encoded(OutboundEnvelope message, int plainBytes) {}

    private final EncodedTexts<Encoded> cache;

    TextResponses(long cacheBytes) {
        cache = new EncodedTexts<>(cacheBytes, encoded -> encoded.message().size());
    }

    OutboundEnvelope of(Caller caller, ConfigKey key, Served served) {
        boolean withoutTag = served.tag() != null && caller.connection().has(SdkFault.REJECTS_TAG);
        Encoded encoded = get(key, served, caller.compression(), withoutTag);
        // A client's limit applies after decompression, so RequestAcceptor must see the full size to refuse it.
        return encoded.plainBytes() > caller.connection().limit().bytes()
                ? get(key, served, ListCompression.NONE, withoutTag).message()
                : encoded.message();
    }

    private Encoded get(ConfigKey key, Served served, ListCompression compression, boolean withoutTag) {
        return cache.get(key, served, Form.of(compression, withoutTag), () -> encode(served, compression, withoutTag));
    }

    private static Encoded encode(Served served, ListCompression compression, boolean withoutTag) {
        ConfigEntry entry = served.entry();
        OutboundEnvelope plain = ConfigAnswers.query(
                entry.text(),
                entry.md5(),
                served.type(),
                entry.encryptedDataKey(),
                served.changedMillis(),
                served.isBeta(),
                withoutTag ? null : served.tag());
        if (entry.content().length() < Deflated.PLAIN_BYTES_MIN) {
            return new Encoded(plain, plain.size());
        }
        Deflated body = compression == ListCompression.GZIP
                ? Deflated.of(plain.joinedBody()).orElse(null)
                : null;
        OutboundEnvelope message = body == null
                ? OutboundEnvelope.answer(plain.type(), chunks(plain.parts()).toArray(byte[][]::new))
                : OutboundEnvelope.answer(plain.type(), GAP)
                        .compressed(
                                GAP, plain.bodyLength(), (before, after) -> chunks(body.gzipBetween(before, after)));
        return new Encoded(message, plain.size());
    }

    private static List<byte[]> chunks(List<byte[]> parts) {
        List<byte[]> chunks = new ArrayList<>();
        for (byte[] part : parts) {
            for (int from = 0; from < part.length; from += CHUNK_BYTES) {
                chunks.add(Arrays.copyOfRange(part, from, Math.min(part.length, from + CHUNK_BYTES)));
            }
        }
        return chunks;
    }
}
