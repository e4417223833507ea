package io.registry.server.api.naming;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.command.CheckOperator;
import io.registry.server.core.command.ServiceOperator;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.service.ServiceView;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.RouteGroup;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The calls about services, clusters and health that v2 and v3 have in common. */
final class FormServices {
    private static final Logger LOG = LoggerFactory.getLogger(FormServices.class);

    private static final Param.Given<Boolean> EPHEMERAL = Param.bool(
                    "ephemeral", "Whether the service is for ephemeral instances.")
            .orElse(false);
    private static final ParamGroup<ServiceMetadata> SETTINGS = ParamGroup.of(
            params -> new ServiceMetadata(
                    params.get(EPHEMERAL),
                    params.get(ServiceParams.THRESHOLD),
                    params.get(InstanceParams.METADATA_OR_NONE),
                    params.get(Selectors.PARAM)),
            EPHEMERAL,
            ServiceParams.THRESHOLD,
            InstanceParams.METADATA_OR_NONE,
            Selectors.PARAM);
    private static final Param.Given<Boolean> HEALTHY = InstanceParams.HEALTHY.required();
    private static final Param.Given<Boolean> WITH_EMPTY_CLUSTERS = Param.bool(
                    "withEmptyClusters", "Also shows the clusters that have settings but no instances.")
            .orElse(false);

    /** It has {@code namespace} in v2, and {@code namespaceId} in v3. */
    record ServiceDetail(
            @Nullable String namespace,
            @Nullable String namespaceId,
            String serviceName,
            String groupName,
            Map<String, ClusterDetail> clusterMap,
            Map<String, String> metadata,
            double protectThreshold,
            Selectors.SelectorBody selector,
            boolean ephemeral) {}

    /** Nacos leaves {@code hosts} null. Only v3 shows the port of the check. */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    record ClusterDetail(
            String clusterName,
            Map<String, @Nullable Object> healthChecker,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Integer healthyCheckPort,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Boolean useInstancePortForCheck,

            Map<String, String> metadata,
            @Nullable List<Host> hosts) {}

    private final ServiceOperator services;
    private final CheckSecrets secrets;
    private final Consumer<String> checkHeaders;

    FormServices(ServiceOperator services, CheckSecrets secrets, Consumer<String> checkHeaders) {
        this.checkHeaders = checkHeaders;
        this.services = services;
        this.secrets = secrets;
    }

    /** Adds the routes that create, update and delete a service, and returns their group. */
    RouteGroup addWrites(Routes routes, String... paths) {
        return routes.under(List.of(paths), Access.operate(Subject.SERVICE))
                .post("", createOperation())
                .put("", updateOperation())
                .delete("", deleteOperation());
    }

    private Operation createOperation() {
        return Operation.of("Creates a service.", this::create)
                .params(ServiceNames.SERVICE, SETTINGS)
                .returns(String.class);
    }

    private Response create(HttpCall call) {
        call.await(services.create(
                call.params().get(ServiceNames.SERVICE), call.params().get(SETTINGS)));
        return ResultBody.OK;
    }

    private Operation updateOperation() {
        return Operation.of("Replaces the settings of a service.", this::update)
                .params(ServiceNames.SERVICE, SETTINGS)
                .returns(String.class);
    }

    private Response update(HttpCall call) {
        call.await(services.update(
                call.params().get(ServiceNames.SERVICE), call.params().get(SETTINGS)));
        return ResultBody.OK;
    }

    private Operation deleteOperation() {
        return Operation.of("Deletes a service that has no instances.", this::delete)
                .params(ServiceNames.SERVICE_ARGUMENT)
                .returns(String.class);
    }

    private Response delete(HttpCall call) {
        call.await(services.delete(call.params().get(ServiceNames.SERVICE_ARGUMENT)));
        return ResultBody.OK;
    }

    Operation detail(NacosDialect version) {
        ServiceDetails details = new ServiceDetails();
        return Operation.of("Returns the settings of a service and its clusters.", call -> {
                    CheckSecrets.Shown shown =
                            secrets.shownTo(call, services.detail(call.params().get(ServiceNames.SERVICE_ARGUMENT)));
                    boolean withEmpty = call.params().get(WITH_EMPTY_CLUSTERS);
                    return details.of(shown, withEmpty, () -> detail(shown, withEmpty, version == NacosDialect.V2));
                })
                .costing(Cost.SMALL)
                .params(ServiceNames.SERVICE_ARGUMENT, WITH_EMPTY_CLUSTERS)
                .returns(ServiceDetail.class);
    }

    private static Response detail(CheckSecrets.Shown checkers, boolean withEmptyClusters, boolean v2) {
        ServiceView view = checkers.service();
        Map<String, ClusterDetail> clusters = new LinkedHashMap<>();
        Set<String> names = new LinkedHashSet<>(CatalogBodies.clusters(view));
        if (withEmptyClusters) {
            names.addAll(view.configuredClusters());
        }
        for (String cluster : names) {
            ClusterConfig config = view.cluster(cluster);
            clusters.put(
                    cluster,
                    new ClusterDetail(
                            cluster,
                            checkers.apply(cluster),
                            v2 ? null : config.checkPort(),
                            v2 ? null : config.useInstancePort(),
                            config.metadata(),
                            null));
        }
        ServiceKey service = view.key();
        return RecordJson.success(new ServiceDetail(
                v2 ? service.namespace() : null,
                v2 ? null : service.namespace(),
                service.name(),
                service.group(),
                clusters,
                CatalogBodies.metadata(view),
                CatalogBodies.threshold(view),
                CatalogBodies.selector(view),
                view.ephemeral()));
    }

    /** {@code done} gets the warning, if there is one. */
    Operation updateCluster(Function<Fault.@Nullable Note, Response> done) {
        return Operation.of(
                        "Sets the health check of a cluster. A blank in the path, or a header that checks never send, is"
                                + " stored with a warning. With Prefer: handling=strict it is refused.",
                        call -> {
                            Fault.Note warning = updateCluster(call);
                            return warning == null
                                    ? done.apply(null)
                                    : done.apply(warning).because(warning.fault());
                        })
                .params(ServiceNames.SERVICE, ServiceParams.CLUSTER, ServiceParams.CLUSTER_CONFIG);
    }

    /** Nacos stores any path and headers, so its clients and an import may send them. */
    private Fault.@Nullable Note updateCluster(HttpCall call) {
        Params params = call.params();
        ServiceKey service = params.get(ServiceNames.SERVICE);
        String cluster = params.get(ServiceParams.CLUSTER);
        ClusterConfig config = params.get(ServiceParams.CLUSTER_CONFIG);
        List<Fault.Note> warnings = new ArrayList<>();
        BiConsumer<String, Runnable> warnUnless = (effect, rule) -> {
            try {
                rule.run();
            } catch (RegistryException e) {
                if (call.header("Prefer").contains("handling=strict")) {
                    throw e;
                }
                String text = effect + ": " + UntrustedText.sanitize(e.getMessage(), 1_000);
                warnings.add(new Fault.Note(text, Fault.of(e)));
            }
        };
        HealthCheck check = config.check();
        warnUnless.accept("the path is stored, but probably mistyped", () -> CheckOperator.checkPath(check.path()));
        warnUnless.accept("a header is stored, but never sent", () -> checkHeaders.accept(check.headers()));
        call.await(services.updateCluster(service, cluster, config));
        warnings.forEach(warning -> LOG.warn("{} service={} cluster={}", warning.text(), service, cluster));
        return Fault.Note.join(warnings);
    }

    Operation setHealth() {
        return Operation.of("Sets the health of a persistent instance whose cluster has no check.", this::setHealth)
                .params(ServiceNames.SERVICE, InstanceParams.IP, InstanceParams.PORT, InstanceParams.CLUSTER, HEALTHY)
                .returns(String.class);
    }

    private Response setHealth(HttpCall call) {
        Params params = call.params();
        call.await(services.setHealth(
                call.origin(),
                params.get(ServiceNames.SERVICE),
                params.get(InstanceParams.IP),
                params.get(InstanceParams.PORT),
                params.get(InstanceParams.CLUSTER),
                params.get(HEALTHY)));
        return ResultBody.OK;
    }
}
