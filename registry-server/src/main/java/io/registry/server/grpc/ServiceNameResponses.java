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
import io.registry.server.core.query.SharedNames;

/**
 * Encodes the pages of a group's service names.
 *
 * <p><b>Threading</b>: any thread. One transport thread may wait for the encoding of another.
 */
final class ServiceNameResponses {

    private record Question(String namespace, String group, Paging paging, ListCompression compression) {}

    private final Discovery discovery;
    private final SharedNames<SharedResponse> shared;

    ServiceNameResponses(Discovery discovery) {
        this.discovery = discovery;
        this.shared = new SharedNames<>(discovery, page -> page.message().size());
    }

    /** Throws {@link MessageTooLargeException} if the client cannot receive the page. */
    OutboundEnvelope of(Caller caller, ServiceListRequest request) {
        MessageLimit limit = caller.connection().limit();
        Paging paging = new Paging(request.pageNo(), request.pageSize());
        Question question = new Question(request.namespace(), request.groupName(), paging, caller.compression());
        SharedResponse response = shared.get(question, () -> encode(question, limit));
        check(limit, response.plainBytes());
        return response.message();
    }

    private SharedResponse encode(Question question, MessageLimit limit) {
        Page<String> page = question.paging()
                .of(discovery.keys(question.namespace(), question.group()))
                .map(ServiceKey::name);
        // Do not encode a page whose characters alone are too many.
        check(limit, page.pageItems().stream().mapToLong(String::length).sum());
        OutboundEnvelope plain = Answers.serviceList(page.totalCount(), page.pageItems());
        return SharedResponse.of(
                plain, plain.bodyLength() < Deflated.PLAIN_BYTES_MIN ? ListCompression.NONE : question.compression());
    }

    private static void check(MessageLimit limit, long bytes) {
        if (bytes > limit.bytes()) {
            throw new MessageTooLargeException(limit.refusal("names of this page", bytes, "use a smaller pageSize"));
        }
    }
}
