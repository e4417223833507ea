package io.registry.server.grpc;

import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.server.codec.Deflated;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A response in the form in which it is kept for many calls.
 *
 * @param plainBytes its size after decompression, to which a client applies its limit
 */
record SharedResponse(OutboundEnvelope message, int plainBytes) {

    /** G1 would round a long array up to whole regions, to twice what the {@link OutboundBudget} counts. */
    private static final int CHUNK_BYTES = 32 * 1024;

    private static final byte[] GAP = {};

    /** Compresses a response if that is allowed and pays. */
    static SharedResponse of(OutboundEnvelope plain, ListCompression compression) {
        Deflated body = compression == ListCompression.GZIP
                ? Deflated.of(plain.joinedBody()).orElse(null)
                : null;
        OutboundEnvelope message = body == null
                ? OutboundEnvelope.answer(plain.type(), chunks(plain.parts()).toArray(byte[][]::new))
                : OutboundEnvelope.answer(plain.type(), GAP)
                        .compressed(
                                GAP, plain.bodyLength(), (before, after) -> chunks(body.gzipBetween(before, after)));
        return new SharedResponse(message, plain.size());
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
