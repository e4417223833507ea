package io.registry.server.grpc;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.proto.codec.Answers;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.ServiceListRequest;
import io.registry.server.core.service.ServiceCatalog;

/** Lists the services of a group, page by page. The selector that clients may send changes nothing. */
final class ListHandler {

    /** How many characters the names of a page may have: clients take no longer message, and many ask for one page of all. */
    private static final long CHARACTERS_MAX = 10L * 1024 * 1024;

    private final ServiceCatalog catalog;

    ListHandler(ServiceCatalog catalog) {
        this.catalog = catalog;
    }

    OutboundEnvelope handle(ServiceListRequest request) {
        RequestChecks.group(request);
        ServiceCatalog.Page<String> page =
                catalog.names(request.namespace(), request.groupName(), request.pageNo(), request.pageSize());
        long characters = page.items().stream().mapToLong(String::length).sum();
        if (characters > CHARACTERS_MAX) {
            throw new RegistryException(
                    ErrorCode.OVER_LIMIT,
                    "names of this page: " + characters + " characters (expected: at most " + CHARACTERS_MAX
                            + ", such as by a smaller pageSize)");
        }
        return Answers.serviceList(page.total(), page.items());
    }
}
