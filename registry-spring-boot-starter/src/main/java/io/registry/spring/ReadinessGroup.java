package io.registry.spring;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The actuator's health group {@code readiness}, one contributor at a time. It uses reflection because Spring Boot 4 moved
 * these types, and a module compiles against only one version of the actuator.
 *
 * <p><b>Threading</b>: any thread.
 */
final class ReadinessGroup implements ReadinessLooks.Group {

    private static final String NAME = "readiness";

    /** Ours. It tells of the registration, which must not depend on it in turn. */
    private static final String OWN_INDICATOR = "registry";

    /**
     * The names in one generation of Spring Boot.
     *
     * @param endpoint the package of the endpoint, with a dot
     * @param registries the types that hold the contributors, each with the type of its entries
     * @param name the method for the name of an entry
     * @param health the type of the endpoint's answers
     */
    private record Api(String endpoint, Map<String, String> registries, String name, String health) {}

    private static final String BOOT_4 = "org.springframework.boot.health.";
    private static final String BOOT_3 = "org.springframework.boot.actuate.health.";

    private static final List<Api> GENERATIONS = List.of(
            new Api(
                    BOOT_4 + "actuate.endpoint.",
                    Map.of(
                            BOOT_4 + "registry.HealthContributorRegistry",
                            BOOT_4 + "contributor.HealthContributors$Entry",
                            BOOT_4 + "registry.ReactiveHealthContributorRegistry",
                            BOOT_4 + "contributor.ReactiveHealthContributors$Entry"),
                    "name",
                    "HealthDescriptor"),
            new Api(
                    BOOT_3,
                    Map.of(BOOT_3 + "HealthContributorRegistry", BOOT_3 + "NamedContributor"),
                    "getName",
                    "HealthComponent"));

    private static final String ENDPOINT = "HealthEndpoint";
    private static final String GROUPS = "HealthEndpointGroups";
    private static final String GROUP = "HealthEndpointGroup";
    private static final String AGGREGATOR = "StatusAggregator";
    private static final String MAPPER = "HttpCodeStatusMapper";

    private final Api api;
    private final BeanFactory beans;
    private final Object endpoint;
    private final Object group;

    private ReadinessGroup(Api api, BeanFactory beans, Object endpoint, Object group) {
        this.api = api;
        this.beans = beans;
        this.endpoint = endpoint;
        this.group = group;
    }

    /** Returns null if the application has no actuator, or no such group. */
    static @Nullable ReadinessGroup find(BeanFactory beans) {
        for (Api api : GENERATIONS) {
            Object endpoint = bean(beans, api.endpoint() + ENDPOINT);
            Object groups = endpoint == null ? null : bean(beans, api.endpoint() + GROUPS);
            Object group = groups == null ? null : call(api.endpoint() + GROUPS, groups, "get", NAME);
            if (endpoint != null && group != null) {
                return new ReadinessGroup(api, beans, endpoint, group);
            }
        }
        return null;
    }

    /** The group may have only some children of a contributor, so this also returns those that are no members. */
    @Override
    public SortedSet<String> contributors() {
        SortedSet<String> names = new TreeSet<>();
        api.registries().forEach((registry, entry) -> {
            if (bean(beans, registry) instanceof Iterable<?> entries) {
                entries.forEach(each -> names.add(String.valueOf(call(entry, each, api.name()))));
            }
        });
        names.remove(OWN_INDICATOR);
        return names;
    }

    @Override
    public @Nullable Object status(String contributor) {
        Object health =
                call(api.endpoint() + ENDPOINT, endpoint, "healthForPath", (Object) new String[] {NAME, contributor});
        return health == null ? null : get(api.health(), health, "getStatus");
    }

    @Override
    public List<String> failing(Map<String, Object> statuses) {
        Object aggregator = get(GROUP, group, "getStatusAggregator");
        Set<Object> distinct = new HashSet<>(statuses.values());
        Object overall = get(AGGREGATOR, aggregator, "getAggregateStatus", distinct);
        int code = (Integer) get(MAPPER, get(GROUP, group, "getHttpCodeStatusMapper"), "getStatusCode", overall);
        List<String> failing = new ArrayList<>();
        statuses.forEach((name, status) -> {
            if (code >= 400 && status.equals(overall)) {
                failing.add(name);
            }
        });
        return failing;
    }

    private Object get(String simpleName, Object target, String method, Object... arguments) {
        return Objects.requireNonNull(call(api.endpoint() + simpleName, target, method, arguments));
    }

    /** Calls through a public type, since the actuator's classes are not. */
    private static @Nullable Object call(String type, Object target, String name, Object... arguments) {
        for (Method method : load(type).getMethods()) {
            if (method.getName().equals(name)
                    && method.getParameterCount() == arguments.length
                    && (arguments.length == 0 || method.getParameterTypes()[0].isInstance(arguments[0]))) {
                return ReflectionUtils.invokeMethod(method, target, arguments);
            }
        }
        throw new IllegalStateException("no method " + name + " in " + type);
    }

    private static @Nullable Object bean(BeanFactory beans, String type) {
        return isPresent(type) ? beans.getBeanProvider(load(type)).getIfUnique() : null;
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, ReadinessGroup.class.getClassLoader());
    }

    private static Class<?> load(String type) {
        return ClassUtils.resolveClassName(type, ReadinessGroup.class.getClassLoader());
    }

    /** Declares the reflection for native images. */
    static final class Hints implements RuntimeHintsRegistrar {

        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
            List<String> types = new ArrayList<>();
            for (Api api : GENERATIONS) {
                List.of(ENDPOINT, GROUPS, GROUP, AGGREGATOR, MAPPER, api.health())
                        .forEach(each -> types.add(api.endpoint() + each));
                types.addAll(api.registries().keySet());
                types.addAll(api.registries().values());
            }
            types.stream()
                    .filter(ReadinessGroup::isPresent)
                    .forEach(type -> hints.reflection()
                            .registerType(TypeReference.of(type), MemberCategory.INVOKE_PUBLIC_METHODS));
        }
    }
}
