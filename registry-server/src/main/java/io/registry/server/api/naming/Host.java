package io.registry.server.api.naming;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.json.InstanceJson;
import io.registry.proto.json.Utf8Json;
import io.registry.server.http.PageBody;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Describes an instance in a list. {@link InstanceJson} writes it, and times are in milliseconds. */
record Host(
        String instanceId,
        String ip,
        int port,
        double weight,
        boolean healthy,
        boolean enabled,
        boolean ephemeral,
        String clusterName,
        String serviceName,
        Map<String, String> metadata,
        long instanceHeartBeatInterval,
        long instanceHeartBeatTimeOut,
        long ipDeleteTimeout,
        @Nullable String instanceIdGenerator) {

    static Utf8Json writeAll(List<Instance> instances, ServiceKey service, Utf8Json body) {
        return write(instances, service, body, () -> {});
    }

    /** Rejects the call if the page becomes too large. */
    static void writePage(List<Instance> instances, ServiceKey service, Utf8Json body) {
        write(instances, service, body, () -> PageBody.checkRoom(body));
    }

    private static Utf8Json write(List<Instance> instances, ServiceKey service, Utf8Json body, Runnable beforeEach) {
        body.beginArray();
        String name = service.groupedName();
        for (Instance instance : instances) {
            beforeEach.run();
            InstanceJson.write(body, instance, name);
        }
        return body.endArray();
    }
}
