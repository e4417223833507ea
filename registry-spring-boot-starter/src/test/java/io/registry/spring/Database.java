package io.registry.spring;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.context.annotation.Bean;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The health indicator {@code db} in either generation of Spring Boot, for an application in a process of its own. */
final class Database implements FactoryBean<Object> {

    static final String IN_GROUP = "--management.endpoint.health.group.readiness.include=db,registry";

    private static final String BOOT_4 = "org.springframework.boot.health.contributor.";
    private static final String PACKAGE =
            ClassUtils.isPresent(BOOT_4 + "Health", null) ? BOOT_4 : "org.springframework.boot.actuate.health.";

    private static volatile boolean broken;

    @RestController
    static class Switch {

        @Bean
        static Database db() {
            return new Database();
        }

        @GetMapping("/database")
        void toggle() {
            broken = !broken;
        }
    }

    @Override
    public Class<?> getObjectType() {
        return ClassUtils.resolveClassName(PACKAGE + "HealthIndicator", null);
    }

    @Override
    public Object getObject() {
        Class<?> type = getObjectType();
        return Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> switch (method.getName()) {
                    case "equals" -> self == arguments[0];
                    case "hashCode" -> 0;
                    case "toString" -> "db";
                    default -> method.isDefault() ? InvocationHandler.invokeDefault(self, method, arguments) : health();
                });
    }

    private static Object health() throws ReflectiveOperationException {
        Object builder = Class.forName(PACKAGE + "Health")
                .getMethod(broken ? "down" : "up")
                .invoke(null);
        return builder.getClass().getMethod("build").invoke(builder);
    }

    /** Runs in the test. */
    static final class Check {

        private Check() {}

        static void assertTheInstanceFollowsIt(NamingService naming, String service, String port) {
            Instance other = Instance.of("127.0.0.1", 1);
            naming.registerInstance(service, "DEFAULT_GROUP", other);

            Applications.get(port, "/database");
            Applications.await("sick", () -> reasons(naming, service).equals(List.of("db")));
            Applications.get(port, "/database");
            Applications.await("well", () -> reasons(naming, service).isEmpty());

            naming.deregisterInstance(service, "DEFAULT_GROUP", other);
        }

        private static List<String> reasons(NamingService naming, String service) {
            return naming.selectInstances(service, false).stream()
                    .map(each -> each.metadata().getOrDefault(PreservedMetadata.UNHEALTHY, ""))
                    .toList();
        }
    }
}
