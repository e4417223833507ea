package io.registry.server.core.command;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.InstanceInterner;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.Sickness;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Validates a caller's instance, generates its id as its metadata specify, and interns its strings. Instances from disk
 * or from other members bypass this class, so they are never rejected.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class InstanceAcceptance {

    /** The low bits of a generated id, which count within one millisecond. */
    private static final int SEQUENCE_BITS = 22;

    private final DistroClock clock;
    private final NodeLimits limits;
    private final InstanceInterner shared = new InstanceInterner();
    private final AtomicLong last = new AtomicLong();

    public InstanceAcceptance(DistroClock clock, NodeLimits limits) {
        this.clock = clock;
        this.limits = limits;
    }

    /**
     * Returns the instance as it will be stored.
     *
     * @throws RegistryException if the service name or any field is invalid
     */
    Instance accept(Instance instance, ServiceKey service) {
        Names.checkService(service);
        Names.checkPort(instance.port());
        Names.checkInstanceId(instance.id());
        checkSettings(instance.weight(), instance.cluster(), instance.metadata());
        Names.checkAddress(instance.ip());
        // A provider whose metadata fill the limit must still be able to say that it is unhealthy.
        limits.checkMetadata(Sickness.unmarked(instance).metadata());
        NodeLimits.checkText(
                "metadata " + PreservedMetadata.UNHEALTHY,
                Sickness.Kind.OWN_WORD.reasonOf(instance),
                PreservedMetadata.REASON_LENGTH_MAX);
        String generator = instance.metadata()
                .getOrDefault(PreservedMetadata.INSTANCE_ID_GENERATOR, PreservedMetadata.SIMPLE_GENERATOR);
        boolean simple = generator.isEmpty() || generator.equals(PreservedMetadata.SIMPLE_GENERATOR);
        if (!simple && !generator.equals(PreservedMetadata.SNOWFLAKE_GENERATOR)) {
            throw new RegistryException(ErrorCode.INSTANCE, InstanceOperator.UNKNOWN_GENERATOR);
        }
        String id = instance.id();
        if (id.isEmpty() && !simple) {
            id = next() + "#" + instance.cluster() + "#" + service.groupedName();
        }
        return shared.instance(new Instance(
                id,
                instance.ip(),
                instance.port(),
                instance.weight(),
                instance.healthy(),
                instance.enabled(),
                instance.ephemeral(),
                instance.cluster(),
                // A caller may send back what it has read from a list.
                Sickness.Kind.CHECK.mark(instance, null).metadata()));
    }

    /** Checks the fields that a caller also sends with a heartbeat or an update of a registered instance. */
    static void checkSettings(double weight, String cluster, Map<String, String> metadata) {
        Names.checkCluster(cluster);
        Names.checkInstance(weight, cluster, metadata);
    }

    /** Checks the weight of a partial update, if it has one. */
    static void checkPatch(InstancePatch patch) {
        Double weight = patch.weight();
        if (weight != null) {
            Names.checkWeight(weight);
        }
    }

    private long next() {
        long fromClock = clock.wallMillis() << SEQUENCE_BITS;
        return last.accumulateAndGet(fromClock, (seen, now) -> Math.max(seen + 1, now)) & Long.MAX_VALUE;
    }
}
