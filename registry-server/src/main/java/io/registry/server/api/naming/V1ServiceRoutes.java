package io.registry.server.api.naming;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.registry.api.model.ServiceKey;
import io.registry.proto.json.Utf8Json;
import io.registry.server.auth.Glob;
import io.registry.server.core.command.ServiceOperator;
import io.registry.server.core.member.SubscriptionFilter;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.core.query.SharedNames;
import io.registry.server.core.service.ServiceView;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.V1Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** {@code /v1/ns/service} and what is below it. */
public final class V1ServiceRoutes {

    private static final Param.Given<Float> REQUIRED_THRESHOLD = ServiceParams.THRESHOLD.required();
    private static final ParamGroup<Paging> PAGING =
            PageParams.of(PageParams.NUMBER.required(), PageParams.SIZE.required());
    private static final Param<String> ANY_NAMESPACE = Param.text("namespaceId", "The namespace; without it, all.");
    private static final Param<String> EXPRESSION = Param.text("expr", "A part of group@@name; * stands for anything.");
    private static final ParamGroup<Paging> SUBSCRIBER_PAGING = PageParams.lenient(1000);

    record V1Service(
            String namespaceId,
            String groupName,
            String name,
            double protectThreshold,
            Map<String, String> metadata,
            Selectors.SelectorBody selector,
            List<V1Cluster> clusters) {}

    record V1Cluster(String name, Map<String, @Nullable Object> healthChecker, Map<String, String> metadata) {}

    record V1ServiceNames(int count, List<String> doms) {}

    /** Describes the response of {@link #names}. */
    record NamesByNamespace(
            @JsonProperty("META-INF/services") Map<String, List<String>> sameServices,
            Map<String, List<String>> services,
            int count) {}

    private record NamesQuestion(
            @Nullable String namespace, @Nullable String expression) {}

    record V1Subscribers(
            List<V1Subscriber> subscribers,
            int count,
            @Nullable List<String> unreachable) {}

    record V1Subscriber(
            String addrStr,
            String agent,
            String app,
            String ip,
            int port,
            String namespaceId,
            String serviceName,
            String cluster) {}

    private final ServiceOperator services;
    private final Discovery discovery;
    private final SubscriberList subscribers;
    private final CheckSecrets secrets;

    public V1ServiceRoutes(
            ServiceOperator services, Discovery discovery, SubscriberList subscribers, CheckSecrets secrets) {
        this.services = services;
        this.discovery = discovery;
        this.subscribers = subscribers;
        this.secrets = secrets;
    }

    public void addTo(Routes routes) {
        routes.under("/v1/ns/service", Access.operate(Subject.SERVICE))
                .post("", createOperation())
                .put("", updateOperation())
                .delete("", deleteOperation())
                .with(Access.inspect(Subject.SERVICE))
                .get("", detailOperation())
                .with(Access.inspect(Subject.GROUP))
                .get("/list", listOperation())
                .with(Access.inspect(Subject.NAMESPACE_OR_ALL))
                .get("/names", namesOperation())
                .with(Access.inspect(Subject.NAMESPACE))
                .get("/subscribers", subscribersOperation())
                .with(Access.ANY_USER)
                .get("/selector/types", selectorTypesOperation().costing(Cost.SMALL));
    }

    private static Operation selectorTypesOperation() {
        return Operation.of("Lists the types of selector.", call -> V1Result.success(Selector.TYPES))
                .returnsBare(V1Result.class, String[].class);
    }

    private Operation createOperation() {
        return Operation.of("Creates a service for persistent instances.", this::create)
                .params(
                        ServiceParams.V1_SERVICE,
                        ServiceParams.THRESHOLD,
                        InstanceParams.METADATA_OR_NONE,
                        Selectors.PARAM)
                .returnsText();
    }

    private Response create(HttpCall call) {
        call.await(services.create(named(call.params()), settings(call.params(), ServiceParams.THRESHOLD)));
        return Response.OK;
    }

    private Operation updateOperation() {
        return Operation.of("Replaces the settings of a service.", this::update)
                .params(ServiceParams.V1_SERVICE, REQUIRED_THRESHOLD, InstanceParams.METADATA_OR_NONE, Selectors.PARAM)
                .returnsText();
    }

    private Response update(HttpCall call) {
        call.await(services.update(named(call.params()), settings(call.params(), REQUIRED_THRESHOLD)));
        return Response.OK;
    }

    /** Rejects an empty name, which is allowed only in queries. */
    private static ServiceKey named(Params params) {
        ServiceKey service = params.get(ServiceParams.V1_SERVICE);
        if (service.name().isEmpty()) {
            throw Fault.REQUIRED.error("Param 'serviceName' is required.", "serviceName");
        }
        return service;
    }

    private static ServiceMetadata settings(Params params, Param.Given<Float> threshold) {
        float share = params.get(threshold);
        Selector selector = params.get(Selectors.PARAM);
        return new ServiceMetadata(false, share, params.get(InstanceParams.METADATA_OR_NONE), selector);
    }

    private Operation deleteOperation() {
        return Operation.of("Deletes a service that has no instances.", this::delete)
                .params(ServiceParams.V1_SERVICE)
                .returnsText();
    }

    private Response delete(HttpCall call) {
        call.await(services.delete(call.params().get(ServiceParams.V1_SERVICE)));
        return Response.OK;
    }

    private Operation detailOperation() {
        ServiceDetails details = new ServiceDetails();
        return Operation.of("Returns the settings of a service and its clusters.", call -> {
                    CheckSecrets.Shown shown =
                            secrets.shownTo(call, services.detail(call.params().get(ServiceParams.V1_SERVICE)));
                    return details.of(shown, false, () -> detail(shown));
                })
                .params(ServiceParams.V1_SERVICE)
                .returnsBare(V1Service.class);
    }

    private static Response detail(CheckSecrets.Shown checkers) {
        ServiceView view = checkers.service();
        List<V1Cluster> clusters = CatalogBodies.clusters(view).stream()
                .map(cluster -> new V1Cluster(
                        cluster, checkers.apply(cluster), view.cluster(cluster).metadata()))
                .toList();
        ServiceKey service = view.key();
        return RecordJson.bare(new V1Service(
                service.namespace(),
                service.group(),
                service.name(),
                CatalogBodies.threshold(view),
                CatalogBodies.metadata(view),
                CatalogBodies.selector(view),
                clusters));
    }

    private Operation listOperation() {
        ServiceNamePages pages = new ServiceNamePages(discovery, "doms");
        return Operation.of(
                        "Returns a page of the names of a group's services.",
                        call -> pages.of(call.params(), call.params().get(PAGING)))
                .params(ServiceNames.NAMESPACE, ServiceNames.GROUP, PAGING)
                .returnsBare(V1ServiceNames.class);
    }

    private Operation namesOperation() {
        SharedNames<Response> shared = new SharedNames<>(discovery, Response::length);
        return Operation.of("Lists the names of services by namespace.", call -> {
                    discovery.requireAllServices();
                    NamesQuestion question = new NamesQuestion(
                            call.params().get(ANY_NAMESPACE), call.params().get(EXPRESSION));
                    return shared.get(question, () -> names(question));
                })
                .params(ANY_NAMESPACE, EXPRESSION)
                .returnsBare(NamesByNamespace.class);
    }

    private Response names(NamesQuestion question) {
        String namespace = question.namespace();
        Predicate<String> wanted = Glob.containing(question.expression());
        Map<String, List<String>> byNamespace = new TreeMap<>();
        if (namespace != null) {
            byNamespace.put(namespace, new ArrayList<>());
        }
        int count = 0;
        for (ServiceKey key : discovery.keys(namespace)) {
            List<String> names = byNamespace.computeIfAbsent(key.namespace(), any -> new ArrayList<>());
            if (wanted.test(key.groupedName())) {
                names.add(key.groupedName());
                count++;
            }
        }
        // Nacos versions differ in this key, so write both.
        Utf8Json body = new Utf8Json(1024).beginObject();
        writeNames("META-INF/services", byNamespace, body);
        writeNames("services", byNamespace, body);
        return Response.json(body.field("count", count).endObject().toBytes()).asShared();
    }

    private static void writeNames(String key, Map<String, List<String>> byNamespace, Utf8Json body) {
        body.name(key).beginObject();
        byNamespace.forEach((namespace, names) -> PageBody.list(body.name(namespace), names, "by namespaceId or expr"));
        body.endObject();
    }

    private Operation subscribersOperation() {
        return Operation.of(
                        "Lists the subscribers of the services whose group and name contain the given ones.",
                        this::subscribers)
                .params(ServiceParams.V1_SERVICE, SubscriberList.EVERYWHERE, SUBSCRIBER_PAGING)
                .returnsBare(V1Subscribers.class);
    }

    private Response subscribers(HttpCall call) {
        Params params = call.params();
        SubscriberList.Found found = call.await(subscribers.page(
                SubscriptionFilter.containing(params.get(ServiceParams.V1_SERVICE)),
                params.get(SubscriberList.EVERYWHERE),
                params.get(SUBSCRIBER_PAGING)));
        Page<V1Subscriber> page = found.page().map(V1ServiceRoutes::subscriber);
        return RecordJson.bare(new V1Subscribers(
                page.pageItems(), page.totalCount(), found.unreachable().isEmpty() ? null : found.unreachable()));
    }

    private static V1Subscriber subscriber(SubscriberList.Row row) {
        return new V1Subscriber(
                row.address(),
                row.agent(),
                row.app(),
                row.ip(),
                row.port(),
                row.service().namespace(),
                row.service().groupedName(),
                row.clusters());
    }
}
