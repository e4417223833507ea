package io.registry.spring.internal.refresh;

import java.util.HashSet;
import java.util.Set;
import org.springframework.aop.scope.ScopedProxyFactoryBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ClassUtils;

/**
 * Finds the singletons that were built from the old values of a refreshed bean. One that got the bean and has kept no
 * reference to it can only have copied from it. Of one that keeps it, the code tells. Which values it copied is unknown.
 */
final class Dependents {

    /** Spring reads its own properties at the start, also through lookups, as for the child context of a Feign client. */
    private static final String SPRING = "org.springframework.";
    /** A gateway rebuilds its routes after each change, though some of its filters have copied other values. */
    private static final String ROUTES = "org.springframework.cloud.gateway.config.GatewayProperties";

    private final Object refreshed;
    private final Set<String> visited = new HashSet<>();
    private final Set<String> outdated = new HashSet<>();
    private boolean usedByScopedBean;

    private Dependents(Object refreshed) {
        this.refreshed = refreshed;
    }

    static Set<String> outdatedBy(String name, ConfigurableListableBeanFactory beans, ChildContexts children) {
        Object bean = beans.getBean(name);
        String type = ClassUtils.getUserClass(bean).getName();
        if (type.equals(ROUTES)) {
            return Set.of();
        }
        Dependents search = new Dependents(bean);
        children.factoriesSeeing(name, beans).forEach(each -> search.visit(each, name, bean));
        return search.outdated.isEmpty() && !search.usedByScopedBean && type.startsWith(SPRING)
                ? Set.of(name)
                : search.outdated;
    }

    /** Values also travel through builders and the like, but of the beans behind those, only resources are reported. */
    private void visit(ConfigurableListableBeanFactory beans, String name, Object source) {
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
                        || (name.equals(definition.getFactoryBeanName()) && References.refersTo(source, refreshed));
                if ((direct || resource) && (!keeps(bean, source) || mayCopy(bean, definition))) {
                    outdated.add(dependent);
                }
                if (direct && !resource && visited.add(dependent)) {
                    visit(beans, dependent, bean);
                }
            }
        }
    }

    private boolean keeps(Object bean, Object source) {
        return References.refersTo(bean, source) || References.refersTo(bean, refreshed);
    }

    private boolean mayCopy(Object bean, BeanDefinition definition) {
        return new BeanCode(bean)
                .mayCopyFrom(
                        refreshed,
                        definition instanceof RootBeanDefinition root ? root.getResolvedFactoryMethod() : null,
                        definition.getInitMethodName());
    }
}
