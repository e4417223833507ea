package io.registry.spring;

import io.registry.spring.internal.RefreshFailure;
import io.registry.spring.internal.refresh.LiveValues;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ResolvableType;

/**
 * Defines a lazy {@link Live} for each properties bean that is bound by its constructor. It is no auto-configuration, so
 * that test slices have the handles too.
 */
final class LiveHandles implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    private static final Logger log = LoggerFactory.getLogger(LiveHandles.class);

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        context.addBeanFactoryPostProcessor(LiveHandles::define);
    }

    private static void define(ConfigurableListableBeanFactory beans) {
        for (String name : beans.getBeanDefinitionNames()) {
            Class<?> type = LiveValues.isImmutable(beans, name) ? beans.getType(name, false) : null;
            if (type != null && beans instanceof BeanDefinitionRegistry registry) {
                LiveValues values = LiveValues.of(beans);
                RootBeanDefinition handle = new RootBeanDefinition(Live.class, () -> new Handle<>(name, type, values));
                handle.setTargetType(ResolvableType.forClassWithGenerics(Live.class, type));
                handle.setLazyInit(true);
                // It yields to a test's own.
                handle.setFallback(true);
                // Spring cannot generate code for a supplier, and this runs again when the application starts.
                handle.setAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE, true);
                registry.registerBeanDefinition(LiveValues.handleName(name), handle);
            }
        }
    }

    private static final class Handle<T> implements Live<T> {

        private final String name;
        private final Class<T> type;
        private final LiveValues values;
        private final List<Consumer<? super T>> listeners = new CopyOnWriteArrayList<>();
        /** What the listeners have got last. The monitor guards it, and orders their calls. */
        private T announced;

        Handle(String name, Class<T> type, LiveValues values) {
            this.name = name;
            this.type = type;
            this.values = values;
            synchronized (this) {
                announced = type.cast(values.follow(name, this::announce));
            }
        }

        @Override
        public T get() {
            return type.cast(values.get(name));
        }

        @Override
        public synchronized void subscribe(Consumer<? super T> listener) {
            listener.accept(announced);
            listeners.add(listener);
        }

        @Override
        public void unsubscribe(Consumer<? super T> listener) {
            listeners.remove(listener);
        }

        private synchronized void announce() {
            T now = get();
            if (now.equals(announced)) {
                return;
            }
            announced = now;
            for (Consumer<? super T> listener : listeners) {
                try {
                    listener.accept(now);
                } catch (RuntimeException | Error e) {
                    log.error(
                            "the listener {} of {} has failed: {}",
                            listener.getClass().getName(),
                            name,
                            RefreshFailure.rejected(e, false).detail());
                }
            }
        }
    }
}
