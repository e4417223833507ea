package io.registry.server.api.naming;

import io.registry.api.check.Names;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.model.Fault;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.JsonText;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.Response;
import io.registry.server.http.RouteGroup;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sets or removes metadata keys of several instances at once. */
final class MetadataBatch {

    private static final int INSTANCES_MAX = 1000;

    private static final Param.Given<List<InstanceKey>> INSTANCES = Param.text(
                    "instances",
                    "A JSON array of at most " + INSTANCES_MAX
                            + " objects with ip, port and clusterName; without it, all.")
            .large()
            .map(MetadataBatch::parse)
            .orElse(List.of());
    private static final Param.Given<Map<String, String>> METADATA = InstanceParams.METADATA.required();

    /** The affected instances, each as {@code ip:port:unknown:cluster:ephemeral} or {@code ...:persistent}. */
    record Updated(List<String> updated) {}

    private final InstanceOperator instances;
    private final boolean enveloped;

    private MetadataBatch(InstanceOperator instances, boolean enveloped) {
        this.instances = instances;
        this.enveloped = enveloped;
    }

    static MetadataBatch bare(InstanceOperator instances) {
        return new MetadataBatch(instances, false);
    }

    static MetadataBatch enveloped(InstanceOperator instances) {
        return new MetadataBatch(instances, true);
    }

    void addTo(RouteGroup group) {
        group.with(Access.operate(Subject.SERVICE))
                .put("/metadata/batch", operation("Sets metadata keys of several instances.", false))
                .delete("/metadata/batch", operation("Removes metadata keys of several instances.", true));
    }

    private Operation operation(String summary, boolean remove) {
        Operation operation =
                Operation.of(summary, call -> change(call, remove)).params(ServiceNames.SERVICE, INSTANCES, METADATA);
        return enveloped ? operation.returns(Updated.class) : operation.returnsBare(Updated.class);
    }

    private Response change(HttpCall call, boolean remove) {
        Params params = call.params();
        ServiceKey service = params.get(ServiceNames.SERVICE);
        params.require(METADATA);
        List<Instance> concerned =
                call.await(instances.mergeMetadata(service, params.get(INSTANCES), params.get(METADATA), remove));
        Updated updated = new Updated(concerned.stream()
                .map(instance -> instance.address() + ":unknown:" + instance.cluster()
                        + (instance.ephemeral() ? ":ephemeral" : ":persistent"))
                .toList());
        return enveloped ? RecordJson.success(updated) : RecordJson.bare(updated);
    }

    private static List<InstanceKey> parse(String text) {
        if (!(JsonText.read("instances", text) instanceof List<?> items)) {
            throw malformed(text);
        }
        if (items.size() > INSTANCES_MAX) {
            throw Params.refusal("instances", items.size() + " entries", "at most " + INSTANCES_MAX + " in one call");
        }
        List<InstanceKey> keys = new ArrayList<>();
        for (Object item : items) {
            keys.add(key(text, item));
        }
        return keys;
    }

    @SuppressWarnings("unchecked")
    private static InstanceKey key(String text, @Nullable Object item) {
        if (!(item instanceof Map<?, ?> map)) {
            throw malformed(text);
        }
        Map<String, @Nullable Object> json = (Map<String, @Nullable Object>) map;
        String ip = JsonText.scalar(json, "ip");
        String port = JsonText.scalar(json, "port");
        String cluster = JsonText.scalar(json, "clusterName");
        RejectedRequest.ifMalformed(Names.formatIp(ip), Fault.HOST);
        RejectedRequest.ifMalformed(Names.formatPort(port), Fault.PORT);
        return new InstanceKey(
                ip == null ? "" : ip,
                port == null || port.isEmpty() ? 0 : Integer.parseInt(port),
                cluster == null || cluster.isBlank() ? Instance.DEFAULT_CLUSTER : cluster);
    }

    private static RegistryException malformed(String text) {
        return Params.refusal("instances", text, "[{\"ip\":\"127.0.0.1\",\"port\":80}]");
    }
}
