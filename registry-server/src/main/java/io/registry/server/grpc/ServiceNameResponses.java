package io.registry.server.grpc;

import io.registry.api.model.ServiceKey;
import io.registry.proto.codec.Answers;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.ServiceListRequest;
import io.registry.server.codec.Deflated;
import io.registry.server.core.push.MessageLimit;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Encodes the pages of a group's service names. A page with all of them is shared until a service comes or goes, because
 * a Dubbo consumer that stops asks for it twice for each of its references. No other page is kept, so each name is held
 * at most once for each compression.
 *
 * <p><b>Threading</b>: any thread.
 */
final class ServiceNameResponses {

    private record Key(String namespace, String group, ListCompression compression) {}

    private record Whole(int count, SharedResponse response) {}

    /** The responses that were begun at one revision of the names. */
    private record Cache(long revision, Map<Key, Whole> responses) {}

    private final Discovery discovery;
    private volatile Cache cache = new Cache(-1, Map.of());

    ServiceNameResponses(Discovery discovery) {
        this.discovery = discovery;
    }

    /** Throws {@link MessageTooLargeException} if the client cannot receive the page. */
    OutboundEnvelope of(Caller caller, ServiceListRequest request) {
        MessageLimit limit = caller.connection().limit();
        Paging paging = new Paging(request.pageNo(), request.pageSize());
        Key key = new Key(request.namespace(), request.groupName(), caller.compression());
        Map<Key, Whole> shared = current().responses();
        Whole whole = shared.get(key);
        if (whole != null && paging.offset() == 0 && paging.size() >= whole.count()) {
            check(limit, whole.response().plainBytes());
            return whole.response().message();
        }
        Page<String> page =
                paging.of(discovery.keys(key.namespace(), key.group())).map(ServiceKey::name);
        // Do not encode a page whose characters alone are too many.
        check(limit, page.pageItems().stream().mapToLong(String::length).sum());
        OutboundEnvelope plain = Answers.serviceList(page.totalCount(), page.pageItems());
        check(limit, plain.size());
        if (page.pageItems().size() < page.totalCount() || plain.bodyLength() < Deflated.PLAIN_BYTES_MIN) {
            return plain;
        }
        SharedResponse response = SharedResponse.of(plain, key.compression());
        shared.put(key, new Whole(page.totalCount(), response));
        return response.message();
    }

    /** Racing callers may replace each other's cache, which only costs another encoding. */
    private Cache current() {
        long revision = discovery.keysRevision();
        Cache held = cache;
        if (held.revision() != revision) {
            held = new Cache(revision, new ConcurrentHashMap<>());
            cache = held;
        }
        return held;
    }

    private static void check(MessageLimit limit, long bytes) {
        if (bytes > limit.bytes()) {
            throw new MessageTooLargeException(limit.refusal("names of this page", bytes, "use a smaller pageSize"));
        }
    }
}
