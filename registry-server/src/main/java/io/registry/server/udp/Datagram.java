package io.registry.server.udp;

import io.registry.api.model.ServiceKey;
import io.registry.proto.json.ServiceInfoJson;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.core.service.ServicePayload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The UDP push of one list. It is encoded on first send and shared by all subscribers that are shown that list.
 *
 * <p><b>Threading</b>: on the loop; {@link #bytes} on the sender's thread only.
 */
final class Datagram {

    /** Nacos compresses datagrams of at least this many bytes. */
    private static final int COMPRESS_FROM = 1024;

    /** The largest payload that a UDP datagram over IPv4 can carry. */
    static final int LENGTH_MAX = 65_507;

    private static final byte[] TOO_LONG = new byte[0];

    /** A service and a cluster filter. */
    record Topic(ServiceKey service, String clusters) {

        static Topic of(ServiceAnswer answer) {
            return new Topic(answer.service(), answer.clusters());
        }
    }

    /** The unique id that acknowledgements echo. */
    final long reference;

    final Topic topic;

    /** Creation time on the monotonic clock. */
    final long madeMillis;

    /** How many subscribers have yet to acknowledge it. */
    int waits;

    /** Size in bytes; 0 until it is encoded. */
    int length;

    private final long cacheMillis;
    private @Nullable ServiceAnswer answer;
    private byte @Nullable [] bytes;

    /** Creates a datagram whose list clients cache for {@code cacheMillis}. */
    Datagram(ServiceAnswer answer, long reference, long madeMillis, long cacheMillis) {
        this.answer = answer;
        this.reference = reference;
        this.topic = Topic.of(answer);
        this.madeMillis = madeMillis;
        this.cacheMillis = cacheMillis;
    }

    /** Returns the encoded datagram, or an empty array if it is too large for UDP. */
    byte[] bytes() {
        ServiceAnswer content = answer;
        if (content != null) {
            byte[] encoded = encode(content);
            bytes = encoded.length > LENGTH_MAX ? TOO_LONG : encoded;
            answer = null;
        }
        return bytes == null ? TOO_LONG : bytes;
    }

    private byte[] encode(ServiceAnswer content) {
        ServicePayload payload = content.payload();
        byte[] head = ServiceInfoJson.head(content.service().groupedName(), null, content.clusters(), cacheMillis);
        byte[] tail = ServiceInfoJson.tail(content.lastRefTime(), payload.reachProtectionThreshold());
        String data = new String(head, StandardCharsets.UTF_8)
                + new String(payload.hosts(), StandardCharsets.UTF_8)
                + new String(tail, StandardCharsets.UTF_8);
        byte[] plain = UdpAcknowledgement.message(data, reference).getBytes(StandardCharsets.UTF_8);
        return plain.length < COMPRESS_FROM ? plain : compress(plain);
    }

    private static byte[] compress(byte[] plain) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(plain.length / 8);
        try (GZIPOutputStream zip = new GZIPOutputStream(bytes)) {
            zip.write(plain);
        } catch (IOException e) {
            throw new IllegalStateException("writing to memory failed", e);
        }
        return bytes.toByteArray();
    }
}
