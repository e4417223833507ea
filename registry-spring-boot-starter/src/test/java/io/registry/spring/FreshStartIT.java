package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.annotation.PostConstruct;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.webmvc.autoconfigure.WebMvcProperties;
import org.springframework.cloud.openfeign.FeignClientProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;

/** The health names beans that differ from those of a fresh start, and no others. */
@Tag("spring")
class FreshStartIT extends WithImports {

    private static final String ORDERS = "orders.properties";

    /** A bean that shows the value in effect. */
    interface Probe extends Supplier<Object> {}

    static class Limit implements Probe {
        volatile int limit;

        public int getLimit() {
            return limit;
        }

        public void setLimit(int limit) {
            this.limit = limit;
        }

        @Override
        public Object get() {
            return limit;
        }
    }

    static class Keeper implements Probe {
        final Shop shop;

        Keeper(Shop shop) {
            this.shop = shop;
        }

        @Override
        public Object get() {
            return shop.limit;
        }
    }

    static class Counter extends Keeper {
        int sum;

        Counter(Shop shop) {
            super(shop);
        }

        @Override
        public Object get() {
            sum += shop.limit;
            return super.get();
        }
    }

    static class Announcer extends Keeper {
        Announcer(Shop shop) {
            super(shop);
        }

        @PostConstruct
        void announce() {
            LoggerFactory.getLogger(Announcer.class).debug("starting with the limit {}", shop.limit);
        }
    }

    static class Keepers {
        @Bean
        Keeper keeper(Shop shop) {
            return new Keeper(shop);
        }

        @Bean
        Keeper counter(Shop shop) {
            return new Counter(shop);
        }

        @Bean
        Keeper announcer(Shop shop) {
            return new Announcer(shop);
        }

        @Bean
        Probe copyOfAnotherProperty(Shop shop) {
            List<String> items = shop.items;
            return () -> items;
        }
    }

    @EnableConfigurationProperties
    static class Child {
        @Bean
        Keeper keeper(Shop shop) {
            return new Keeper(shop);
        }

        @Bean
        Probe injected(@Value("${shop.limit}") int limit) {
            return () -> limit;
        }

        @Bean
        Probe unrelated(@Value("${other:0}") int other) {
            return () -> other;
        }

        @Bean
        @ConfigurationProperties("shop")
        Limit bound() {
            return new Limit();
        }
    }

    @EnableConfigurationProperties(FeignClientProperties.class)
    static class Feign {}

    private App startWith(Class<?> beans, String options) {
        return start(application -> application.addPrimarySources(List.of(beans)), "registry:" + ORDERS + options);
    }

    private App running(Class<?> beans) {
        publish(ORDERS, "shop.limit=2");
        return startWith(beans, "");
    }

    private ApplicationContext fresh(Class<?> beans) {
        return startWith(beans, "?refresh=false").context();
    }

    private static ApplicationContext childOf(ApplicationContext parent) {
        AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext();
        child.setParent(parent);
        child.register(Child.class);
        child.refresh();
        return child;
    }

    private List<Object> change(App app, String text) {
        return restartNeededAfter(app, ORDERS, text);
    }

    private static Set<String> differing(ApplicationContext running, ApplicationContext fresh) {
        Set<String> names = new TreeSet<>();
        running.getBeansOfType(Probe.class).forEach((name, probe) -> {
            if (!probe.get().equals(fresh.getBean(name, Probe.class).get())) {
                names.add(name);
            }
        });
        return names;
    }

    @Test
    void beansThatNeedNoRestartAreNotNamed() {
        App app = running(Keepers.class);

        assertThat(change(app, "shop.limit=3")).isEmpty();
        assertThat(differing(app.context(), fresh(Keepers.class))).isEmpty();
    }

    @Test
    void theBeansOfAChildContextAreNamed() {
        App app = running(Feign.class);
        ApplicationContext child = childOf(app.context());

        assertThat(change(app, "shop.limit=3"))
                .containsExactlyElementsOf(differing(child, childOf(fresh(Feign.class))))
                .containsExactly("bound", "injected");
        assertThat(change(app, "shop.limit=2")).isEmpty();
    }

    @Test
    void thePropertiesThatSpringCloudLooksUpForItsChildContextsAreNamed() {
        App app = running(Feign.class);

        assertThat(change(app, "shop.limit=2\nspring.cloud.openfeign.client.config.default.read-timeout=1"))
                .containsExactly("spring.cloud.openfeign.client-" + FeignClientProperties.class.getName());
    }

    @Test
    void aPropertyOfSpringMvcNamesOneBean() {
        publish(ORDERS, "shop.limit=2");
        App app = start(
                application -> {
                    application.addPrimarySources(List.of(Applications.Application.class));
                    application.setWebApplicationType(WebApplicationType.SERVLET);
                },
                "registry:" + ORDERS,
                "server.port=0",
                "server.address=127.0.0.1",
                "registry.registration.enabled=false");

        assertThat(change(app, "shop.limit=2\nspring.mvc.format.date=iso"))
                .containsExactly("spring.mvc-" + WebMvcProperties.class.getName());
    }
}
