package io.registry.spring.internal.refresh;

import java.util.HashSet;
import java.util.Set;
import org.springframework.aop.scope.ScopedProxyFactoryBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Finds the singletons that were built from the old values of a refreshed bean. One that got the bean and has kept no
 * reference to it can only have copied from it. Which values it copied is unknown.
 */
final class Dependents {

    /** Spring Boot reads its own properties at the start, also in beans that keep them. */
    private static final String SPRING_BOOT = "org.springframework.boot.";
    /** A gateway rebuilds its routes after each change, though some of its filters have copied other values. */
    private static final String ROUTES = "org.springframework.cloud.gateway.config.GatewayProperties";

    private final ConfigurableListableBeanFactory beans;
    private final Object refreshed;
    private final Set<String> visited = new HashSet<>();
    private final Set<String> outdated = new HashSet<>();
    private boolean usedByScopedBean;

    private Dependents(ConfigurableListableBeanFactory beans, Object refreshed) {
        this.beans = beans;
        this.refreshed = refreshed;
    }

    static Set<String> outdatedBy(String name, ConfigurableListableBeanFactory beans) {
        Object bean = beans.getBean(name);
        String type = ClassUtils.getUserClass(bean).getName();
        if (type.equals(ROUTES) || BeanTraits.isResource(bean)) {
            return Set.of();
        }
        Dependents search = new Dependents(beans, bean);
        search.visit(name, bean);
        return search.outdated.isEmpty() && !search.usedByScopedBean && type.startsWith(SPRING_BOOT)
                ? Set.of(name)
                : search.outdated;
    }

    /** Values also travel through builders and the like, but of the beans behind those, only resources are reported. */
    private void visit(String name, Object source) {
        for (String dependent : beans.getDependentBeans(name)) {
            if (!beans.containsBeanDefinition(dependent)) {
                continue;
            }
            BeanDefinition definition = beans.getMergedBeanDefinition(dependent);
            Object bean = beans.getSingleton(dependent);
            if (StagingScope.NAME.equals(definition.getScope()) || bean instanceof ScopedProxyFactoryBean) {
                usedByScopedBean = true;
            } else if (bean != null && !BeanTraits.listensToRefresh(bean)) {
                boolean resource = BeanTraits.isResource(bean);
                boolean direct = source == refreshed
                        || (name.equals(definition.getFactoryBeanName()) && BeanTraits.refersTo(source, refreshed));
                if ((direct || resource)
                        && !BeanTraits.refersTo(bean, source)
                        && !BeanTraits.refersTo(bean, refreshed)) {
                    outdated.add(dependent);
                }
                if (direct && !resource && visited.add(dependent)) {
                    visit(dependent, bean);
                }
            }
        }
    }
}
