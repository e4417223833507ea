package io.registry.server.api.naming;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.registry.api.model.ServiceKey;
import io.registry.proto.json.Utf8Json;
import io.registry.server.core.member.SubscriptionFilter;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.core.service.ServiceView;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/ns/service}, clusters and health, and the console's names for them. */
final class AdminServiceRoutes {

    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);
    private static final ParamGroup<ServiceParams.Filter> FILTER = ServiceParams.filter("ignoreEmptyService");

    /** Describes what {@link #withInstances} writes. Nacos leaves the nullable components null. */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    record ServiceHosts(
            @Nullable String namespaceId,
            String serviceName,
            String groupName,
            Map<String, ClusterHosts> clusterMap,
            Map<String, String> metadata,
            double protectThreshold,
            @Nullable String selector,
            @Nullable Boolean ephemeral) {}

    @JsonInclude(JsonInclude.Include.ALWAYS)
    record ClusterHosts(
            @Nullable String clusterName,
            @Nullable String healthChecker,
            int healthyCheckPort,
            boolean useInstancePortForCheck,
            @Nullable String metadata,
            List<Host> hosts) {}

    record SubscriberRow(
            String namespaceId,
            String groupName,
            String serviceName,
            String ip,
            int port,
            String agent,
            String appName,
            String address) {}

    private final FormServices forms;
    private final Discovery discovery;
    private final SubscriberList subscribers;

    AdminServiceRoutes(FormServices forms, Discovery discovery, SubscriberList subscribers) {
        this.forms = forms;
        this.discovery = discovery;
        this.subscribers = subscribers;
    }

    void addTo(Routes routes) {
        forms.addWrites(routes, "/v3/admin/ns/service", "/v3/console/ns/service")
                .with(Access.inspect(Subject.SERVICE))
                .get("", forms.detail(NacosDialect.V3), Watch.LOCAL)
                .with(Access.inspect(Subject.NAMESPACE))
                .get("/list", listOperation())
                .get("/subscribers", subscribersOperation())
                .with(Access.ANY_USER)
                .get("/selector/types", selectorTypesOperation().costing(Cost.SMALL));
        routes.under(List.of("/v3/admin/ns", "/v3/console/ns/service"), Checkers.ACCESS)
                .put("/cluster", forms.updateCluster(AdminServiceRoutes::stored).returns(String.class));
        routes.under("/v3/admin/ns/health", Access.operate(Subject.SERVICE))
                .put("/instance", forms.setHealth())
                .with(Access.ANY_USER)
                .get("/checkers", checkersOperation().costing(Cost.SMALL));
    }

    private static Operation selectorTypesOperation() {
        return Operation.of("Lists the types of selector.", call -> RecordJson.success(Selector.TYPES))
                .returns(String[].class);
    }

    private static Operation checkersOperation() {
        return Operation.of(
                        "Lists the types of health check with their defaults.",
                        call -> RecordJson.success(Checkers.all()))
                .returns(Map.class, String.class, Object.class);
    }

    private Operation listOperation() {
        return Operation.of("Returns a page of the services of a namespace.", this::list)
                .params(ServiceNames.NAMESPACE, FILTER, ServiceParams.WITH_INSTANCES, PAGING)
                .returns(Page.class, CatalogBodies.ServiceSummary.class)
                .returns(Page.class, ServiceHosts.class);
    }

    private Response list(HttpCall call) {
        Params params = call.params();
        Paging paging = params.get(PAGING);
        ServiceParams.Filter filter = params.get(FILTER);
        boolean withInstances = params.get(ServiceParams.WITH_INSTANCES);
        Page<ServiceView> page = filter.page(discovery, params.get(ServiceNames.NAMESPACE), paging);
        return withInstances
                ? ResultBody.success(PageBody.write(page, AdminServiceRoutes::withInstances))
                : RecordJson.success(PageBody.rows(page, CatalogBodies::summary));
    }

    private static void withInstances(ServiceView view, Utf8Json body) {
        body.beginObject()
                .field("namespaceId", (String) null)
                .field("serviceName", view.key().name())
                .field("groupName", view.key().group())
                .name("clusterMap")
                .beginObject();
        CatalogBodies.byCluster(view).forEach((cluster, hosts) -> {
            ClusterConfig config = view.cluster(cluster);
            body.name(cluster)
                    .beginObject()
                    .field("clusterName", (String) null)
                    .field("healthChecker", (String) null)
                    .field("healthyCheckPort", config.checkPort())
                    .field("useInstancePortForCheck", config.useInstancePort())
                    .field("metadata", (String) null)
                    .name("hosts");
            Host.writeAll(hosts, view.key(), body).endObject();
        });
        body.endObject()
                .field("metadata", CatalogBodies.metadata(view))
                .field("protectThreshold", CatalogBodies.threshold(view))
                .field("selector", (String) null)
                .field("ephemeral", (String) null)
                .endObject();
    }

    private Operation subscribersOperation() {
        return Operation.of("Lists the subscribers of a service.", this::subscribers)
                .params(ServiceNames.SERVICE, SubscriberList.EVERYWHERE, PAGING)
                .returns(Page.class, SubscriberRow.class);
    }

    private Response subscribers(HttpCall call) {
        Params params = call.params();
        ServiceKey service = params.get(ServiceNames.SERVICE);
        Paging paging = params.get(PAGING);
        SubscriberList.Found found = call.await(
                subscribers.page(SubscriptionFilter.of(service), params.get(SubscriberList.EVERYWHERE), paging));
        return RecordJson.success(found.page().map(AdminServiceRoutes::subscriber), found.unreachable());
    }

    private static SubscriberRow subscriber(SubscriberList.Row row) {
        ServiceKey service = row.service();
        return new SubscriberRow(
                service.namespace(),
                service.group(),
                service.name(),
                row.ip(),
                row.port(),
                row.agent(),
                row.app(),
                row.address());
    }

    private static Response stored(Fault.@Nullable Note warning) {
        record Warned(int code, String message, String data, String warning) {}
        return warning == null ? ResultBody.OK : RecordJson.bare(new Warned(0, "success", "ok", warning.text()));
    }
}
