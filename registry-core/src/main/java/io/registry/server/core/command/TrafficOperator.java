package io.registry.server.core.command;

import io.registry.api.check.Names;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.TrafficCommand;
import io.registry.server.core.service.Zones;
import io.registry.server.net.ip.IpNetworks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Sets and removes zones and traffic rules. A change completes when this member's lists follow it.
 *
 * <p><b>Threading</b>: any thread.
 *
 * <p><b>Errors</b>: a method that throws or fails with a {@link RegistryException} has changed nothing.
 */
public final class TrafficOperator {

    public static final int ZONES_MAX = 100;

    /** Of one zone. */
    private static final int NETWORKS_MAX = 256;

    public static final int RULES_MAX = 10_000;
    private static final int MIN_INSTANCES_MAX = 10_000;
    private static final int WARM_UP_SECONDS_MAX = 3_600;
    private static final String NETWORK = "an IP address and a number of bits, such as 10.0.0.0/8";
    private static final Pattern ZONE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._:-]{0,63}");

    private final PersistentStore store;
    private final PersistentLog log;

    public TrafficOperator(PersistentStore store, PersistentLog log) {
        this.store = store;
        this.log = log;
    }

    /** Creates a zone, or replaces its networks. */
    public CompletionStage<@Nullable Void> putZone(Zone zone) {
        checkZoneName("name", zone.name());
        check(
                !zone.networks().isEmpty() && zone.networks().size() <= NETWORKS_MAX,
                "networks",
                zone.networks().size() + " networks",
                "1 to " + NETWORKS_MAX);
        zone.networks().forEach(network -> checkNetwork("networks", network));
        return log.whenCurrent(() -> {
            TreePMap<String, Zone> others = store.state().traffic().zones().minus(zone.name());
            checkRoom("zones", others.size(), ZONES_MAX);
            Zones taken = new Zones(others.values());
            for (String network : zone.networks()) {
                String owner = taken.owner(network);
                if (owner != null) {
                    throw Fault.NETWORK_TAKEN.on(
                            refusal("networks", network, "a network that zone " + owner + " does not have"),
                            network,
                            owner);
                }
            }
            return log.propose(new TrafficCommand.PutZone(zone)).thenAccept(result -> {});
        });
    }

    public static void checkZoneName(String parameter, String name) {
        if (!ZONE_NAME.matcher(name).matches()) {
            throw Fault.ZONE_NAME.on(
                    refusal(parameter, name, "1 to 64 letters, digits and . _ : -, the first a letter or digit"));
        }
    }

    public static void checkNetwork(String parameter, String network) {
        if (network.length() > Names.IP_MAX || !IpNetworks.isNetwork(network)) {
            throw Fault.NETWORK.on(refusal(parameter, network, NETWORK), network);
        }
    }

    /** Removes a zone, and returns whether it existed. */
    public CompletionStage<Boolean> removeZone(String name) {
        return log.whenCurrent(
                () -> remove(store.state().traffic().zones().containsKey(name), new TrafficCommand.RemoveZone(name)));
    }

    /** Creates or replaces the rule of a service, which need not exist, or of {@link Traffic#defaultOf} a namespace. */
    public CompletionStage<@Nullable Void> putRule(ServiceKey scope, TrafficRule rule) {
        if (Traffic.isDefault(scope)) {
            Names.checkNamespace(scope.namespace());
        } else {
            Names.checkService(scope);
        }
        checkRange("minInstances", rule.minInstances(), 1, MIN_INSTANCES_MAX);
        checkRange("minPercent", rule.minPercent(), 0, 100);
        checkRange("warmUpSeconds", rule.warmUpSeconds(), 0, WARM_UP_SECONDS_MAX);
        return log.whenCurrent(() -> {
            checkRoom(
                    "traffic rules",
                    store.state().traffic().rules().minus(scope).size(),
                    RULES_MAX);
            return log.propose(new TrafficCommand.PutTrafficRule(scope, rule)).thenAccept(result -> {});
        });
    }

    /** Removes a rule, and returns whether it existed. */
    public CompletionStage<Boolean> removeRule(ServiceKey scope) {
        return log.whenCurrent(() -> remove(
                store.state().traffic().rules().containsKey(scope), new TrafficCommand.RemoveTrafficRule(scope)));
    }

    private CompletionStage<Boolean> remove(boolean exists, PersistentCommand removal) {
        return exists
                ? log.propose(removal).thenApply(result -> result == CommandResult.DONE)
                : CompletableFuture.completedFuture(false);
    }

    private static void checkRoom(String what, int others, int max) {
        if (others >= max) {
            throw Fault.TOO_MANY.error(what + ": " + others + " (expected: fewer than " + max + " to add one)", max);
        }
    }

    private static void checkRange(String parameter, int value, int min, int max) {
        if (value < min || value > max) {
            throw Fault.OUT_OF_RANGE.on(
                    refusal(parameter, Integer.toString(value), min + ".." + max), parameter, min, max);
        }
    }

    static void check(boolean valid, String parameter, String value, String expected) {
        if (!valid) {
            throw refusal(parameter, value, expected);
        }
    }

    private static RegistryException refusal(String parameter, String value, String expected) {
        return Fault.BAD_VALUE.error(
                "Parameter '" + parameter + "': " + UntrustedText.truncate(value) + " (expected: " + expected + ")",
                parameter,
                value);
    }
}
