package io.registry.server.api.naming;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.json.Utf8Json;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Operation;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code /v2/ns/service}, {@code /v2/ns/health} and {@code /v2/ns/catalog}. */
final class V2ServiceRoutes {

    private static final ParamGroup<Paging> PAGING = PageParams.lenient(20);
    private static final Param<String> CLUSTER = Param.text("clusterName", "Only instances of this cluster.");
    private static final Param<Boolean> HEALTHY =
            Param.bool("healthyOnly", "Only healthy instances if true, only unhealthy ones if false.");
    private static final Param<Boolean> ENABLED =
            Param.bool("enabledOnly", "Only enabled instances if true, only disabled ones if false.");

    record V2ServiceNames(int count, List<String> services) {}

    /** Describes the response of {@link #instances}. An empty page has no {@code instances}. */
    record V2HostList(@Nullable List<Host> instances, int count) {}

    private final FormServices forms;
    private final Discovery discovery;

    V2ServiceRoutes(FormServices forms, Discovery discovery) {
        this.forms = forms;
        this.discovery = discovery;
    }

    void addTo(Routes routes) {
        forms.addWrites(routes, "/v2/ns/service")
                .with(Access.inspect(Subject.SERVICE))
                .get("", forms.detail(NacosDialect.V2))
                .with(Access.inspect(Subject.GROUP))
                .get("/list", listOperation());
        routes.under(List.of("/v2/ns/health", "/v2/ns/health/instance"), Access.operate(Subject.SERVICE))
                .put("", forms.setHealth());
        routes.under("/v2/ns/catalog", Access.inspect(Subject.SERVICE)).get("/instances", instancesOperation());
    }

    private Operation listOperation() {
        ServiceNamePages pages = new ServiceNamePages(discovery, "services");
        return Operation.of(
                        "Returns a page of the names of a group's services.",
                        call -> ResultBody.success(
                                pages.of(call.params(), call.params().get(PAGING))))
                .params(ServiceNames.NAMESPACE, ServiceNames.GROUP, PAGING)
                .returns(V2ServiceNames.class);
    }

    private Operation instancesOperation() {
        return Operation.of("Returns a page of the instances of a service.", this::instances)
                .params(ServiceParams.GROUPED, CLUSTER, HEALTHY, ENABLED, PAGING)
                .returns(V2HostList.class);
    }

    private Response instances(HttpCall call) {
        Params params = call.params();
        ServiceKey service = params.get(ServiceParams.GROUPED);
        String cluster = params.get(CLUSTER);
        Boolean healthy = params.get(HEALTHY);
        Boolean enabled = params.get(ENABLED);
        List<Instance> found = CatalogBodies.found(discovery, service).instances().stream()
                .filter(instance -> (cluster == null || cluster.equals(instance.cluster()))
                        && (healthy == null || healthy == instance.healthy())
                        && (enabled == null || enabled == instance.enabled()))
                .toList();
        List<Instance> page = params.get(PAGING).of(found).pageItems();
        Utf8Json body = new Utf8Json(1024).beginObject();
        if (!page.isEmpty()) {
            Host.writePage(page, service, body.name("instances"));
        }
        return ResultBody.success(body.field("count", found.size()).endObject());
    }
}
