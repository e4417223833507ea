package io.registry.server.api.naming;

import io.registry.api.model.ServiceKey;
import io.registry.server.auth.Glob;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.core.service.ServiceView;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.ServiceNames;
import java.util.function.Predicate;

/** The parameters that name, find and configure services and their clusters, in every version of the API. */
final class ServiceParams {

    /** As v1 binds it to a controller's argument: the name must be sent, but may be blank. */
    static final ParamGroup<ServiceKey> V1_SERVICE =
            ServiceNames.service(ServiceNames.NAME.orBlank().argument());

    static final Param.Given<String> GROUPED_NAME =
            Param.text("serviceName", "The service, as group@@name.").argument();

    /** For the calls that have no {@code groupName}. */
    static final ParamGroup<ServiceKey> GROUPED = ParamGroup.of(
            params -> ServiceNames.grouped(params.get(ServiceNames.NAMESPACE), params.get(GROUPED_NAME)),
            GROUPED_NAME,
            ServiceNames.NAMESPACE);

    static final Param.Given<Float> THRESHOLD = Param.decimal(
                    "protectThreshold",
                    "At or below this share of healthy instances, all are reported healthy: 0 to 1, or -1 for none.")
            .where(
                    share -> share.floatValue() <= 1 && Float.isFinite(share.floatValue()),
                    "a share from 0 to 1, such as 0.8, or -1 for none")
            .map(Double::floatValue)
            .orElse(0f);

    static final Param.Given<Boolean> WITH_INSTANCES = Param.bool(
                    "withInstances", "List each service with its instances instead of their counts.")
            .orElse(false);

    static final Param.Given<String> CLUSTER =
            Param.text("clusterName", "The cluster.").required();

    private static final Param.Given<Integer> CHECK_PORT = Param.integer(
                    "checkPort", "The port to check, unless useInstancePort4Check is true.")
            .required();
    private static final Param.Given<Boolean> USE_INSTANCE_PORT = Param.bool(
                    "useInstancePort4Check", "Whether each instance is checked at its own port.")
            .required();

    static final ParamGroup<ClusterConfig> CLUSTER_CONFIG = ParamGroup.of(
            params -> new ClusterConfig(
                    params.get(CHECK_PORT),
                    params.get(USE_INSTANCE_PORT),
                    params.get(Checkers.PARAM),
                    params.get(InstanceParams.METADATA_OR_NONE)),
            CHECK_PORT,
            USE_INSTANCE_PORT,
            Checkers.PARAM,
            InstanceParams.METADATA_OR_NONE);

    private static final Param<String> NAME_PART =
            Param.text("serviceNameParam", "A part of the service's name; * stands for anything.");
    private static final Param<String> GROUP_PART =
            Param.text("groupNameParam", "A part of the group's name; * stands for anything.");

    private ServiceParams() {}

    /** Returns the filter of a list of services; {@code nonEmptyName} differs between versions. */
    static ParamGroup<Filter> filter(String nonEmptyName) {
        Param.Given<Boolean> nonEmpty =
                Param.bool(nonEmptyName, "Only services that have instances.").orElse(false);
        return ParamGroup.of(params -> filter(params, params.get(nonEmpty)), NAME_PART, GROUP_PART, nonEmpty);
    }

    private static Filter filter(Params params, boolean nonEmpty) {
        return new Filter(Glob.containing(params.get(NAME_PART)), Glob.containing(params.get(GROUP_PART)), nonEmpty);
    }

    record Filter(Predicate<String> name, Predicate<String> group, boolean nonEmpty) {

        /** Looks at the instances of other services than those on the page only if it must. */
        Page<ServiceView> page(Discovery discovery, String namespace, Paging paging) {
            return paging.of(discovery.keys(namespace).stream()
                            .filter(key -> name.test(key.name()) && group.test(key.group()))
                            .filter(key ->
                                    !nonEmpty || discovery.serviceOrAbsent(key).hasInstances())
                            .toList())
                    .map(discovery::serviceOrAbsent);
        }
    }
}
