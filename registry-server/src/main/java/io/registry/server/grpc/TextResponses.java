package io.registry.server.grpc;

import io.registry.proto.codec.ConfigAnswers;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.server.codec.Deflated;
import io.registry.server.core.config.EncodedTexts;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts.Served;

/**
 * Encodes and compresses the response to a configuration query, once for all clients that get the same text.
 *
 * <p><b>Threading</b>: any thread.
 */
final class TextResponses {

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

    private final EncodedTexts<SharedResponse> cache;

    TextResponses(long cacheBytes) {
        cache = new EncodedTexts<>(cacheBytes, encoded -> encoded.message().size());
    }

    OutboundEnvelope of(Caller caller, ConfigKey key, Served served) {
        boolean withoutTag = served.tag() != null && caller.connection().has(SdkFault.REJECTS_TAG);
        SharedResponse encoded = get(key, served, caller.compression(), withoutTag);
        // A client's limit applies after decompression, so RequestAcceptor must see the full size to refuse it.
        return encoded.plainBytes() > caller.connection().limit().bytes()
                ? get(key, served, ListCompression.NONE, withoutTag).message()
                : encoded.message();
    }

    private SharedResponse get(ConfigKey key, Served served, ListCompression compression, boolean withoutTag) {
        return cache.get(key, served, Form.of(compression, withoutTag), () -> encode(served, compression, withoutTag));
    }

    private static SharedResponse encode(Served served, ListCompression compression, boolean withoutTag) {
        ConfigEntry entry = served.entry();
        OutboundEnvelope plain = ConfigAnswers.query(
                entry.text(),
                entry.md5(),
                served.type(),
                entry.encryptedDataKey(),
                served.changedMillis(),
                served.isBeta(),
                withoutTag ? null : served.tag());
        return entry.content().length() < Deflated.PLAIN_BYTES_MIN
                ? new SharedResponse(plain, plain.size())
                : SharedResponse.of(plain, compression);
    }
}
