package io.registry.server.core.service;

import io.registry.api.model.Instance;
import io.registry.api.text.FrameworkKeys;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.model.Dubbo;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The frameworks of one process, which each register its address with the metadata that their consumers need. A
 * registration succeeds only those of its own framework.
 *
 * <p>If several set one key, the later constant wins. Eureka's consumers get their own registration anyway, and Dubbo's
 * cannot call a provider whose generated values are replaced.
 *
 * <p>An address that Dubbo shares with another Nacos client always has the key {@code preserved.register.source}. An
 * unhealthy registration does not count beside a healthy one, and mass-loss protection retains only the one that was
 * lost last. The limit on metadata applies to each registration, so a mirror sends only one framework's if the sum is
 * rejected.
 */
public enum Framework {
    EUREKA,
    /** Spring Cloud Alibaba, and any other user of Nacos's API but Dubbo. */
    NACOS,
    DUBBO;

    /** Not Spring Cloud Alibaba's value, which changes how Dubbo's consumers call an instance. */
    private static final String OTHER_SOURCE = "NACOS_CLIENT";

    /**
     * Returns the framework of a registration over Nacos's API. Spring Cloud Alibaba may register what it has read from the
     * list, with Dubbo's keys.
     */
    public static Framework of(Instance registered) {
        return Dubbo.hasRegisteredApplication(registered)
                        && !registered.metadata().containsKey(FrameworkKeys.SOURCE)
                ? DUBBO
                : NACOS;
    }

    /** Returns the frameworks that show in the metadata of an instance, which may be {@link #combine}d. */
    public static Set<Framework> in(Instance listed) {
        Set<Framework> found = EnumSet.noneOf(Framework.class);
        if (listed.metadata().containsKey(EurekaMark.KEY)) {
            found.add(EUREKA);
        }
        if (Dubbo.hasRegisteredApplication(listed)) {
            found.add(DUBBO);
        }
        if (found.isEmpty() || listed.metadata().containsKey(FrameworkKeys.SOURCE)) {
            found.add(NACOS);
        }
        return found;
    }

    /**
     * Returns the one instance that stands for the registrations of an address, of which there is at least one. An
     * unhealthy registration does not count beside a healthy one. The instance has the metadata of all that count, and is
     * out of traffic if one of them is. Dubbo and Eureka have no setting for the weight, so that of {@link #NACOS} wins.
     */
    public static Instance combine(Map<Framework, Instance> registrations) {
        Map<Framework, Instance> counting = new EnumMap<>(registrations);
        if (counting.values().stream().anyMatch(Instance::healthy)) {
            counting.values().removeIf(each -> !each.healthy());
        }
        Instance main = Stream.of(NACOS, DUBBO, EUREKA)
                .flatMap(each -> Stream.ofNullable(counting.get(each)))
                .findFirst()
                .orElseThrow();
        if (counting.size() == 1) {
            return main;
        }
        List<Instance> all = List.copyOf(counting.values());
        Map<String, String> metadata = new LinkedHashMap<>();
        all.forEach(each -> metadata.putAll(each.metadata()));
        if (counting.containsKey(NACOS) && counting.containsKey(DUBBO)) {
            // Otherwise consumers would take the address for Dubbo's own port.
            metadata.putIfAbsent(FrameworkKeys.SOURCE, OTHER_SOURCE);
        }
        double weight = all.stream().allMatch(each -> each.weight() > 0) ? main.weight() : 0;
        return main.with(weight, all.stream().allMatch(Instance::enabled), metadata);
    }
}
