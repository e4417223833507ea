package io.registry.spring;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.util.ClassUtils;

/**
 * Creates the {@code HealthIndicator} of Spring Boot 3. It uses reflection because Spring Boot 4 moved these types, and
 * a module compiles against only one version of the actuator.
 */
final class Boot3HealthIndicator implements FactoryBean<Object> {

    static final String INDICATOR = "org.springframework.boot.actuate.health.HealthIndicator";
    private static final String HEALTH = "org.springframework.boot.actuate.health.Health";

    private final Supplier<HealthCheck> checks;

    Boot3HealthIndicator(Supplier<HealthCheck> checks) {
        this.checks = checks;
    }

    @Override
    public Class<?> getObjectType() {
        return load(INDICATOR);
    }

    @Override
    public Object getObject() {
        HealthCheck check = checks.get();
        Class<?> type = getObjectType();
        return Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> switch (method.getName()) {
                    case "health" -> health(check.run());
                    case "equals" -> self == arguments[0];
                    case "hashCode" -> System.identityHashCode(self);
                    case "toString" -> "registryHealthIndicator";
                    default -> InvocationHandler.invokeDefault(self, method, arguments);
                });
    }

    private static Object health(HealthCheck.Result result) throws ReflectiveOperationException {
        Object builder = load(HEALTH).getMethod("status", String.class).invoke(null, result.status());
        builder.getClass().getMethod("withDetails", Map.class).invoke(builder, result.details());
        return builder.getClass().getMethod("build").invoke(builder);
    }

    private static Class<?> load(String name) {
        return ClassUtils.resolveClassName(name, Boot3HealthIndicator.class.getClassLoader());
    }

    /** Declares the reflection for native images. */
    static final class Hints implements RuntimeHintsRegistrar {

        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
            hints.proxies().registerJdkProxy(TypeReference.of(INDICATOR));
            for (String type : new String[] {INDICATOR, HEALTH, HEALTH + "$Builder"}) {
                hints.reflection().registerType(TypeReference.of(type), MemberCategory.INVOKE_PUBLIC_METHODS);
            }
        }
    }
}
