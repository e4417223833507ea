package io.registry.server.health;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.text.FrameworkKeys;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.naming.CheckRule;
import io.registry.server.core.model.naming.HealthCheck;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Says where an ephemeral instance is probed. A registration can choose the port, but no other host and no path. */
final class EphemeralTargets {

    /** A health endpoint may wait for a database, and an application may pause. */
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Spring Cloud's registrations have this key if the actuator has a port of its own. */
    private static final String MANAGEMENT_PORT = "management.port";

    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

    /** The probe reports it as invalid. */
    private static final int NO_PORT = -1;

    private EphemeralTargets() {}

    /** Returns null if the instance is not probed. A mirror's copy is the other registry's concern. */
    static HealthProbe.@Nullable Target of(CheckRule rule, ServiceKey service, Instance instance) {
        return !rule.probes() || MirrorIds.isCopy(instance) || Dubbo.isConsumerRecord(service)
                ? null
                : new HealthProbe.Target(instance.ip(), port(rule, instance), check(rule, instance), TIMEOUT);
    }

    /** A gRPC server answers no request of HTTP/1.1, and logs each as a failed connection. */
    private static HealthCheck check(CheckRule rule, Instance instance) {
        boolean onlyGrpc = rule.port() == CheckRule.REGISTERED_PORT
                && FrameworkKeys.showOnlyGrpc(instance.metadata())
                && !instance.metadata().containsKey(MANAGEMENT_PORT);
        return onlyGrpc ? HealthCheck.TCP : rule.check();
    }

    private static int port(CheckRule rule, Instance instance) {
        if (rule.port() != CheckRule.REGISTERED_PORT) {
            return rule.port();
        }
        String management = instance.metadata().get(MANAGEMENT_PORT);
        // A connection to the actuator says nothing about the port that consumers call.
        if (management == null || rule.check().type() != HealthCheck.Type.HTTP) {
            return instance.port();
        }
        return PORT.matcher(management).matches() ? Integer.parseInt(management) : NO_PORT;
    }
}
