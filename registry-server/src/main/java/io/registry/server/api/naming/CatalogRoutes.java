package io.registry.server.api.naming;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.json.Utf8Json;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.core.service.ServiceView;
import io.registry.server.http.Access;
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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code /v1/ns/catalog}: services as operators browse them. */
final class CatalogRoutes {

    private static final ParamGroup<ServiceParams.Filter> FILTER = ServiceParams.filter("hasIpCount");
    private static final ParamGroup<Paging> SERVICE_PAGING = PageParams.lenient(20);
    private static final Param.Given<String> CLUSTER =
            ServiceParams.CLUSTER.orBlank().argument();
    private static final ParamGroup<Paging> INSTANCE_PAGING = PageParams.of(
            PageParams.NUMBER.orBlank().argument(), PageParams.SIZE.orBlank().argument());

    record ServiceList(int count, List<CatalogBodies.ServiceSummary> serviceList) {}

    /** Nacos leaves the nullable components of this and of {@link ListedCluster} null. */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    record ListedService(
            @Nullable String namespace,
            String serviceName,
            String groupName,
            Map<String, ListedCluster> clusterMap,
            Map<String, String> metadata,
            double protectThreshold,
            @Nullable String selector,
            @Nullable Boolean ephemeral) {}

    @JsonInclude(JsonInclude.Include.ALWAYS)
    record ListedCluster(
            @Nullable String clusterName,
            @Nullable String healthChecker,
            @Nullable String metadata,
            List<ListedHost> hosts) {}

    record ListedHost(
            boolean valid, Map<String, String> metadata, int port, String ip, double weight, boolean enabled) {}

    record CatalogDetail(CatalogService service, List<CatalogCluster> clusters) {}

    record CatalogService(
            String name,
            String groupName,
            double protectThreshold,
            Selectors.SelectorBody selector,
            Map<String, String> metadata) {}

    record CatalogCluster(
            String serviceName,
            String name,
            Map<String, @Nullable Object> healthChecker,
            int defaultPort,
            int defaultCheckPort,
            boolean useIPPort4Check,
            Map<String, String> metadata) {}

    /** Describes the response of {@link #instances}. */
    record HostList(List<Host> list, int count) {}

    private final Discovery discovery;
    private final CheckSecrets secrets;

    CatalogRoutes(Discovery discovery, CheckSecrets secrets) {
        this.discovery = discovery;
        this.secrets = secrets;
    }

    void addTo(Routes routes) {
        routes.under("/v1/ns/catalog", Access.inspect(Subject.NAMESPACE))
                .get("/services", listOperation())
                .with(Access.inspect(Subject.SERVICE))
                .get("/service", detailOperation())
                .get("/instances", instancesOperation());
    }

    private Operation listOperation() {
        return Operation.of("Returns a page of the services of a namespace.", this::list)
                .params(ServiceNames.NAMESPACE, FILTER, ServiceParams.WITH_INSTANCES, SERVICE_PAGING)
                .returnsBare(ServiceList.class)
                .returnsBare(ListedService[].class);
    }

    private Response list(HttpCall call) {
        Params params = call.params();
        ServiceParams.Filter filter = params.get(FILTER);
        Paging paging = params.get(SERVICE_PAGING);
        Page<ServiceView> page = filter.page(discovery, params.get(ServiceNames.NAMESPACE), paging);
        if (!params.get(ServiceParams.WITH_INSTANCES)) {
            return RecordJson.bare(new ServiceList(
                    page.totalCount(),
                    PageBody.rows(page, CatalogBodies::summary).pageItems()));
        }
        Utf8Json body = new Utf8Json(1024).beginArray();
        for (ServiceView view : page.pageItems()) {
            PageBody.checkRoom(body);
            body.rawValue(RecordJson.bytes(listed(view)));
        }
        return Response.json(body.endArray().toBytes());
    }

    private static ListedService listed(ServiceView view) {
        Map<String, ListedCluster> clusters = new LinkedHashMap<>();
        CatalogBodies.byCluster(view)
                .forEach((cluster, hosts) -> clusters.put(
                        cluster,
                        new ListedCluster(
                                null,
                                null,
                                null,
                                hosts.stream().map(CatalogRoutes::host).toList())));
        return new ListedService(
                null,
                view.key().name(),
                view.key().group(),
                clusters,
                CatalogBodies.metadata(view),
                CatalogBodies.threshold(view),
                null,
                null);
    }

    private static ListedHost host(Instance instance) {
        return new ListedHost(
                instance.healthy(),
                instance.metadata(),
                instance.port(),
                instance.ip(),
                instance.weight(),
                instance.enabled());
    }

    private Operation detailOperation() {
        return Operation.of("Returns the settings of a service and its clusters.", this::detail)
                .params(ServiceParams.V1_SERVICE)
                .returnsBare(CatalogDetail.class);
    }

    private Response detail(HttpCall call) {
        ServiceView view = CatalogBodies.found(discovery, call.params().get(ServiceParams.V1_SERVICE));
        Function<String, Map<String, @Nullable Object>> checkers = secrets.shownTo(call, view);
        List<CatalogCluster> clusters = new ArrayList<>();
        for (String cluster : CatalogBodies.clusters(view)) {
            ClusterConfig config = view.cluster(cluster);
            clusters.add(new CatalogCluster(
                    view.key().groupedName(),
                    cluster,
                    checkers.apply(cluster),
                    80,
                    config.checkPort(),
                    config.useInstancePort(),
                    config.metadata()));
        }
        CatalogService service = new CatalogService(
                view.key().name(),
                view.key().group(),
                CatalogBodies.threshold(view),
                CatalogBodies.selector(view),
                CatalogBodies.metadata(view));
        return RecordJson.bare(new CatalogDetail(service, clusters));
    }

    private Operation instancesOperation() {
        return Operation.of("Returns a page of the instances of a cluster.", this::instances)
                .params(ServiceParams.V1_SERVICE, CLUSTER, INSTANCE_PAGING)
                .returnsBare(HostList.class);
    }

    private Response instances(HttpCall call) {
        Params params = call.params();
        ServiceKey service = params.get(ServiceParams.V1_SERVICE);
        String cluster = params.get(CLUSTER);
        Paging paging = params.get(INSTANCE_PAGING);
        List<Instance> hosts =
                CatalogBodies.byCluster(CatalogBodies.found(discovery, service)).get(cluster);
        if (hosts == null) {
            throw new RegistryException(ErrorCode.NOT_FOUND, "cluster " + cluster + " is not found!");
        }
        Utf8Json body = new Utf8Json(1024).beginObject();
        Host.writePage(paging.of(hosts).pageItems(), service, body.name("list"));
        return Response.json(body.field("count", hosts.size()).endObject().toBytes());
    }
}
