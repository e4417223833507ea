package io.registry.server.api.naming;

import io.registry.api.model.ServiceKey;
import io.registry.proto.json.Utf8Json;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.core.query.SharedNames;
import io.registry.server.http.PageBody;
import io.registry.server.http.Params;
import io.registry.server.http.Response;
import io.registry.server.http.ServiceNames;

/**
 * Encodes the pages of a group's service names. Every application that starts may ask for all of them, so long pages are shared.
 *
 * <p><b>Threading</b>: any thread.
 */
final class ServiceNamePages {

    private static final int FEW_NAMES = 2_000;

    private record Question(String namespace, String group, Paging paging) {}

    private final SharedNames<Response> longPages;
    private final Discovery discovery;
    private final String field;

    /** {@code field} is that of the names, beside {@code count}. */
    ServiceNamePages(Discovery discovery, String field) {
        this.discovery = discovery;
        this.field = field;
        this.longPages = new SharedNames<>(discovery, Response::length);
    }

    Response of(Params params, Paging paging) {
        discovery.requireAllServices();
        Question question = new Question(params.get(ServiceNames.NAMESPACE), params.get(ServiceNames.GROUP), paging);
        return Math.min(paging.size(), discovery.serviceCount(question.namespace())) > FEW_NAMES
                ? longPages.get(question, () -> encode(question))
                : encode(question);
    }

    private Response encode(Question question) {
        Page<ServiceKey> page = question.paging().of(discovery.keys(question.namespace(), question.group()));
        Utf8Json body = new Utf8Json(1024)
                .beginObject()
                .field("count", page.totalCount())
                .name(field)
                .beginArray();
        for (ServiceKey key : page.pageItems()) {
            PageBody.checkRoom(body);
            body.value(key.name());
        }
        return Response.shared("application/json", body.endArray().endObject().toBytes());
    }
}
