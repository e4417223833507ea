package io.registry.server.grpc;

import io.grpc.Compressor;
import io.grpc.CompressorRegistry;
import io.grpc.Metadata;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.server.codec.Deflated;
import io.registry.server.core.service.ServiceAnswer;
import java.io.OutputStream;
import java.util.function.Function;

/**
 * How the lists and texts of one call are sent. gRPC would compress each message anew, so it gets messages that are already
 * compressed, and a compressor that passes them on.
 *
 * <p>A message is compressed if it has at least 1 KB and shrinks to less than half. Over HTTP, the same holds for the
 * instance lists of v1, v2 and {@code /v3/client}.
 */
enum ListCompression {
    NONE,
    GZIP;

    static final String ENCODING = "gzip";

    private static final Metadata.Key<String> ACCEPTED =
            Metadata.Key.of("grpc-accept-encoding", Metadata.ASCII_STRING_MARSHALLER);

    /** Returns the compressors of the port. A call may turn compression on only for a message that is compressed. */
    static CompressorRegistry compressors() {
        CompressorRegistry compressors = CompressorRegistry.newEmptyInstance();
        compressors.register(new Compressor() {
            @Override
            public String getMessageEncoding() {
                return ENCODING;
            }

            @Override
            public OutputStream compress(OutputStream target) {
                return target;
            }
        });
        return compressors;
    }

    /** Must be no more lenient than gRPC, which would otherwise send compressed bytes without marking them. */
    ListCompression ifAccepted(Metadata headers) {
        String accepted = headers.get(ACCEPTED);
        if (accepted != null) {
            for (String encoding : accepted.split(",", -1)) {
                if (encoding.equals(ENCODING) || encoding.equals(" " + ENCODING)) {
                    return this;
                }
            }
        }
        return NONE;
    }

    /** Returns the message that {@code envelope} makes of a list, compressed if that is allowed and pays. */
    OutboundEnvelope encode(ServiceAnswer list, Function<ServiceParts, OutboundEnvelope> envelope) {
        Deflated hosts = this == GZIP ? list.payload().deflated() : null;
        if (hosts == null) {
            return envelope.apply(ServiceParts.of(list));
        }
        ServiceParts around = ServiceParts.withoutHosts(list);
        return envelope.apply(around)
                .compressed(around.hosts(), Math.toIntExact(list.payload().length()), hosts::gzipBetween);
    }
}
