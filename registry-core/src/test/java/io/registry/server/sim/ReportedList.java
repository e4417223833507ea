package io.registry.server.sim;

import io.registry.api.model.Instance;
import io.registry.distro.model.Checksum;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.core.service.ServiceView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An instance list as sent to a consumer.
 *
 * @param revision the service's revision on the sending node; 0 if the service did not exist
 * @param instances each instance's version by address, marked if it is unhealthy or warms up
 */
record ReportedList(long revision, long lastRefTime, Map<String, String> instances) {

    static final String WARMING = "~";

    /** What a warm-up shows of the weight 1. */
    private static final List<Double> STEPS = List.of(2.0, 5.0, 10.0, 15.0);

    private static final String VERSION = "version";
    private static final String UNHEALTHY = "!";

    /** Returns an instance of an address with some content. */
    static Instance instance(String ip, int port, String version) {
        return new Instance("", ip, port, 1, true, true, true, "DEFAULT", Map.of(VERSION, version));
    }

    static ReportedList of(ServiceAnswer answer) {
        List<InstanceBytes> shown = answer.payload().snapshot().instances();
        return new ReportedList(
                answer.payload().revision(),
                answer.lastRefTime(),
                versions(shown.stream().map(InstanceBytes::instance).toList()));
    }

    /** Returns a view's instances in the same format. */
    static Map<String, String> shown(ServiceView view) {
        return versions(view.instances());
    }

    static Map<String, String> versions(List<Instance> shown) {
        Map<String, String> versions = new TreeMap<>();
        for (Instance instance : shown) {
            String mark = (instance.healthy() ? "" : UNHEALTHY) + (STEPS.contains(instance.weight()) ? WARMING : "");
            versions.put(instance.address(), instance.metadata().get(VERSION) + mark);
        }
        return versions;
    }

    /** Returns a deterministic checksum. */
    long sum() {
        return Checksum.of(Checksum.of(instances.toString()), Checksum.of(revision, lastRefTime));
    }
}
