package io.registry.spring.internal.refresh;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.GenericApplicationListenerAdapter;

/**
 * Keeps changes away from Spring Cloud's Eureka client, which cannot be refreshed without leaving the registry. A
 * replaced client deregisters the id of its successor. A listener also reports the instance as down and up again after
 * any refresh, and the client's rate limit may delay the second report. No general trait of these beans shows that.
 */
final class EurekaClients implements BeanPostProcessor {

    private static final List<String> PACKAGES =
            List.of("org.springframework.cloud.netflix.eureka.", "com.netflix.appinfo.", "com.netflix.discovery.");

    private final BooleanSupplier changing;

    /** {@code changing} tells whether the calling thread applies a change. Spring Cloud's own refresh stays as it is. */
    EurekaClients(BooleanSupplier changing) {
        this.changing = changing;
    }

    static boolean isPart(Object bean) {
        return BeanTraits.classes(bean.getClass())
                .anyMatch(type -> PACKAGES.stream().anyMatch(type.getName()::startsWith));
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof ApplicationListener<?> listener) || !isPart(bean) || !BeanTraits.listensToRefresh(bean)) {
            return bean;
        }
        return new GenericApplicationListenerAdapter(listener) {
            @Override
            public void onApplicationEvent(ApplicationEvent event) {
                if (!changing.getAsBoolean()) {
                    super.onApplicationEvent(event);
                }
            }
        };
    }
}
