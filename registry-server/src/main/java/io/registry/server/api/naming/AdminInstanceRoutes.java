package io.registry.server.api.naming;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.json.InstanceJson;
import io.registry.proto.json.Utf8Json;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.command.InstanceRef;
import io.registry.server.core.model.Fault;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.core.service.ServiceView;
import io.registry.server.http.Access;
import io.registry.server.http.Audit;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.RouteGroup;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/ns/instance} and its console aliases. */
public final class AdminInstanceRoutes {

    private static final String ADMIN = "/v3/admin/ns/instance";
    private static final String CONSOLE = "/v3/console/ns/instance";
    private static final String SHORTER = "by healthyOnly, or the pages of " + CONSOLE + "/list";
    private static final Param<String> CLUSTER = Param.text("clusterName", "Only instances of this cluster.");
    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    private final FormInstances forms;
    private final InstanceOperator instances;
    private final Discovery discovery;

    public AdminInstanceRoutes(FormInstances forms, InstanceOperator instances, Discovery discovery) {
        this.forms = forms;
        this.instances = instances;
        this.discovery = discovery;
    }

    public void addTo(Routes routes) {
        Access operate = Access.operate(Subject.SERVICE);
        Access inspect = Access.inspect(Subject.SERVICE);
        Operation update = forms.update();
        RouteGroup admin = routes.under(ADMIN, operate)
                .post("", forms.register())
                .with(operate.audited(Audit.DEREGISTRATION))
                .delete("", forms.deregister())
                .with(operate)
                .put("", update)
                .put("/partial", patchOperation())
                .with(inspect)
                .get("", detailOperation().costing(Cost.SMALL))
                .get("/list", listOperation());
        MetadataBatch.enveloped(instances).addTo(admin);
        routes.under(CONSOLE, operate)
                .put("", update)
                .with(operate.audited(Audit.DEREGISTRATION))
                .delete("", removeOperation())
                .with(inspect)
                .get("/list", pageOperation());
    }

    private Operation removeOperation() {
        return Operation.of("Deregisters a persistent instance. An ephemeral one is refused.", this::remove)
                .params(ServiceNames.SERVICE, InstanceParams.REF)
                .returns(String.class);
    }

    private Response remove(HttpCall call) {
        ServiceKey service = call.params().get(ServiceNames.SERVICE);
        InstanceRef named = call.params().get(InstanceParams.REF);
        ServiceView view = discovery.service(service);
        if (Boolean.TRUE.equals(named.ephemeral())
                || view != null && view.ephemeral() && view.instance(named.ip(), named.port()) != null) {
            throw Fault.EPHEMERAL_INSTANCE.error(
                    "instance " + named + ": ephemeral (expected: a persistent one; stop its application, or drain it"
                            + " with PUT /v3/admin/ns/drain)");
        }
        call.await(instances.deregister(
                call.origin(), service, new InstanceRef(named.ip(), named.port(), named.cluster(), false)));
        return ResultBody.OK;
    }

    private Operation patchOperation() {
        return Operation.of("Sets only the given fields of an instance.", this::patch)
                .params(ServiceNames.SERVICE, InstanceParams.REF, InstanceParams.PATCH)
                .returns(String.class);
    }

    private Response patch(HttpCall call) {
        Params params = call.params();
        call.await(instances.patch(
                params.get(ServiceNames.SERVICE), params.get(InstanceParams.REF), params.get(InstanceParams.PATCH)));
        return ResultBody.OK;
    }

    private Operation detailOperation() {
        return Operation.of("Returns an instance.", this::detail)
                .params(ServiceNames.SERVICE, InstanceParams.REF)
                .returns(Host.class);
    }

    private Response detail(HttpCall call) {
        ServiceKey service = call.params().get(ServiceNames.SERVICE);
        Instance instance = instances.detail(service, call.params().get(InstanceParams.REF));
        return ResultBody.success(Response.json(InstanceJson.encode(instance, service)));
    }

    private Operation listOperation() {
        return Operation.of("Lists the instances of a service, disabled ones too.", this::list)
                .params(ServiceNames.SERVICE, CLUSTER, InstanceParams.HEALTHY_ONLY)
                .returns(Host[].class);
    }

    private Response list(HttpCall call) {
        Params params = call.params();
        ServiceKey service = params.get(ServiceNames.SERVICE);
        boolean healthyOnly = params.get(InstanceParams.HEALTHY_ONLY);
        Utf8Json body = new Utf8Json(1024).beginArray();
        for (Instance host : hosts(service, params.get(CLUSTER))) {
            if (!healthyOnly || host.healthy()) {
                PageBody.checkRoom(body, PageBody.BYTES_MAX, SHORTER);
                body.rawValue(InstanceJson.encode(host, service));
            }
        }
        return ResultBody.success(body.endArray());
    }

    private Operation pageOperation() {
        return Operation.of("Returns a page of a service's instances, disabled ones too.", this::page)
                .params(ServiceNames.SERVICE, CLUSTER, PAGING)
                .returns(Page.class, Host.class);
    }

    private Response page(HttpCall call) {
        Params params = call.params();
        ServiceKey service = params.get(ServiceNames.SERVICE);
        List<Instance> hosts = hosts(service, params.get(CLUSTER));
        return ResultBody.success(PageBody.write(
                params.get(PAGING).of(hosts), (host, body) -> body.rawValue(InstanceJson.encode(host, service))));
    }

    /** Returns the instances of one cluster, or of all if it is null. An unknown service or cluster is a 404. */
    private List<Instance> hosts(ServiceKey service, @Nullable String cluster) {
        ServiceView view = discovery.service(service);
        if (view != null && cluster == null) {
            return view.instances();
        }
        List<Instance> hosts =
                view == null ? null : CatalogBodies.byCluster(view).get(cluster);
        if (hosts == null) {
            throw PageBody.notFound(
                    view == null
                            ? "service " + service.groupedName() + " is not found!"
                            : "cluster " + cluster + " is not found!");
        }
        return hosts;
    }
}
