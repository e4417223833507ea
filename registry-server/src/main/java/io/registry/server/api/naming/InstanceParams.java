package io.registry.server.api.naming;

import io.registry.api.model.Instance;
import io.registry.server.core.command.InstanceRef;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.persistent.Switches;
import io.registry.server.http.MetadataText;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The parameters that describe or identify an instance, in every version of the API. */
final class InstanceParams {

    static final Param<String> OPTIONAL_IP = Param.text("ip", "The instance's IP address or host name.");
    static final Param<Integer> OPTIONAL_PORT = Param.integer("port", "The instance's port.");
    static final Param<String> OPTIONAL_CLUSTER = Param.text("clusterName", "The instance's cluster.");
    static final Param<String> OLD_CLUSTER = Param.text("cluster", "The cluster, under its older name.");
    static final Param<Double> WEIGHT = Param.decimal("weight", "The instance's share of traffic, from 0 to 10000.");
    static final Param<Boolean> HEALTHY = Param.bool("healthy", "Whether the instance is healthy.");
    static final Param<Boolean> ENABLED = Param.bool("enabled", "Whether consumers get the instance.");
    static final Param<Map<String, String>> METADATA = Param.text(
                    "metadata", "A JSON object of texts, or key=text,key=text.")
            .large()
            .map(MetadataText::parse);

    static final Param.Given<String> IP = OPTIONAL_IP.required();
    static final Param.Given<Integer> PORT = OPTIONAL_PORT.required();
    static final Param.Given<String> CLUSTER = OPTIONAL_CLUSTER.orElse(Instance.DEFAULT_CLUSTER);
    static final Param.Given<Map<String, String>> METADATA_OR_NONE = METADATA.orElse(Map.of());
    static final Param.Given<Boolean> HEALTHY_ONLY =
            Param.bool("healthyOnly", "Only healthy instances.").orElse(false);

    static final Param<Boolean> EPHEMERAL = Param.bool(
            "ephemeral",
            "False for a persistent instance. A registration defaults to the switch defaultInstanceEphemeral.");
    private static final Param.Given<Double> WEIGHT_OR_ONE = WEIGHT.orElse(1.0);
    private static final Param.Given<Boolean> HEALTHY_OR_TRUE = HEALTHY.orElse(true);
    private static final Param.Given<Boolean> ENABLED_OR_TRUE = ENABLED.orElse(true);
    private static final Param<Boolean> OLD_ENABLED = Param.bool("enable", "Like enabled, under its older name.");

    static final ParamGroup<String> V1_CLUSTER = ParamGroup.of(
            params -> Objects.requireNonNullElse(v1Cluster(params), Instance.DEFAULT_CLUSTER), CLUSTER, OLD_CLUSTER);

    static final ParamGroup<InstanceRef> REF = ref(IP, PORT);
    static final ParamGroup<InstanceRef> REF_ARGUMENT = ref(IP.argument(), PORT.argument());
    static final ParamGroup<InstanceRef> V1_REF = ParamGroup.of(
            params -> new InstanceRef(params.get(IP), params.get(PORT), v1Cluster(params), params.get(EPHEMERAL)),
            REF,
            OLD_CLUSTER);

    static final ParamGroup<InstancePatch> PATCH = ParamGroup.of(InstanceParams::patch, WEIGHT, ENABLED, METADATA);

    static final SelectionParams SELECTION = new SelectionParams("clusterName");
    static final SelectionParams V1_SELECTION = new SelectionParams("clusters");

    private InstanceParams() {}

    /** Returns the parameters of a registration. */
    static ParamGroup<Instance> instance(Switches switches) {
        return ParamGroup.of(
                params -> read(params, switches, false),
                IP,
                PORT,
                CLUSTER,
                WEIGHT_OR_ONE,
                HEALTHY_OR_TRUE,
                ENABLED_OR_TRUE,
                EPHEMERAL,
                METADATA_OR_NONE);
    }

    /** Like {@link #instance}, with the older names that v1 also accepts. */
    static ParamGroup<Instance> v1Instance(Switches switches) {
        return ParamGroup.of(params -> read(params, switches, true), instance(switches), OLD_CLUSTER, OLD_ENABLED);
    }

    private static Instance read(Params params, Switches switches, boolean v1) {
        String ip = params.get(IP);
        int port = params.get(PORT);
        double weight = params.get(WEIGHT_OR_ONE);
        if (v1) {
            // v1 reports errors in these before one in the metadata.
            params.get(HEALTHY);
            params.get(ENABLED);
        }
        Map<String, String> metadata = params.get(METADATA_OR_NONE);
        return new Instance(
                "",
                ip,
                port,
                weight,
                params.get(HEALTHY_OR_TRUE),
                v1
                        ? Objects.requireNonNullElse(params.either(ENABLED, OLD_ENABLED), true)
                        : params.get(ENABLED_OR_TRUE),
                Objects.requireNonNullElse(params.get(EPHEMERAL), switches.defaultInstanceEphemeral()),
                v1 ? params.get(V1_CLUSTER) : params.get(CLUSTER),
                metadata);
    }

    private static @Nullable String v1Cluster(Params params) {
        return params.either(OPTIONAL_CLUSTER, OLD_CLUSTER);
    }

    private static ParamGroup<InstanceRef> ref(Param.Given<String> ip, Param.Given<Integer> port) {
        return ParamGroup.of(
                params -> new InstanceRef(
                        params.get(ip), params.get(port), params.get(OPTIONAL_CLUSTER), params.get(EPHEMERAL)),
                ip,
                port,
                OPTIONAL_CLUSTER,
                EPHEMERAL);
    }

    private static InstancePatch patch(Params params) {
        Boolean enabled = params.get(ENABLED);
        return new InstancePatch(params.get(WEIGHT), enabled, params.get(METADATA));
    }
}
