package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.annotation.PostConstruct;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotNull;
import java.io.Reader;
import java.io.StringReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.core.convert.converter.Converter;
import org.springframework.util.Assert;
import org.springframework.validation.annotation.Validated;

/** A text is rejected if a start with it would fail, and only then, whether or not its beans can follow. */
@Tag("spring")
class TrialIT extends WithImports {

    private static final String ORDERS = "orders.properties";
    private static final String REQUIRED = "required=1\n";
    private static final String SALE = "sale.enabled=true\nsale.name=summer\n";
    private static final List<String> EFFECTS = new CopyOnWriteArrayList<>();

    /** Only the application's converter can make one. */
    interface Money {
        int cents();
    }

    static class MoneyConverter implements Converter<String, Money> {
        @Override
        public Money convert(String text) {
            int cents = Integer.parseInt(text.replace(" ct", ""));
            return () -> cents;
        }
    }

    @Validated
    @ConfigurationProperties("cart")
    record Cart(
            @DefaultValue("1") @Min(1) int limit,
            int least,
            @Nullable Money fee) {
        Cart {
            Assert.isTrue(least < 1000, "too large");
        }

        @PostConstruct
        void check() {
            Assert.isTrue(limit != 13, "unlucky");
        }
    }

    @ConfigurationProperties(prefix = "lenient", ignoreInvalidFields = true)
    static class Lenient {
        public void setSize(int size) {}
    }

    /** Stands for a constructor that takes a lock or a port. */
    @ConfigurationProperties("once")
    record Once(int size) {
        Once {
            Assert.state(!EFFECTS.contains("once"), "taken");
            EFFECTS.add("once");
        }
    }

    @ConfigurationProperties("socket")
    record Socket(int port) implements AutoCloseable {
        Socket {
            EFFECTS.add("socket");
        }

        @Override
        public void close() {}
    }

    @Validated
    @ConfigurationProperties("sale")
    record Sale(@NotNull String name) {}

    @Lazy
    @ConfigurationProperties("unused")
    record Unused(int size) {}

    static class Sized {
        @Min(0)
        int size;

        public void setSize(int size) {
            this.size = size;
        }
    }

    /** Like the pool of a library. */
    static class Pool {
        private final Sized idle = new Sized();

        Pool(String name) {
            EFFECTS.add(name);
        }

        public Sized getIdle() {
            EFFECTS.add("getter");
            return idle;
        }

        public void setFee(Money fee) {
            EFFECTS.add("setter");
        }

        public void setReplicas(List<Sized> replicas) {
            EFFECTS.add("setter");
        }
    }

    @Validated
    @ConfigurationProperties("mail")
    static class Mail extends Sized {}

    static class Service {
        @Value("${timeout:1s}")
        Duration timeout = Duration.ZERO;

        @Value("${optional:#{null}}")
        Optional<Integer> optional = Optional.empty();

        Service(@Value("${required}") int required) {}

        @Value("#{'${ports:1}'.split(',')}")
        void setPorts(List<Integer> ports) {}

        @Value("#{${weights:{a:1}}}")
        void setWeights(Map<String, Integer> weights) {}

        @Value("#{${seconds:1} * 1000}")
        void setMillis(long millis) {}

        @Value("#{@effects.add('${word:expression}')}")
        void setAdded(boolean added) {}
    }

    @ConditionalOnProperty("sale.enabled")
    @EnableConfigurationProperties(Sale.class)
    static class Selling {
        Selling(@Value("${sale.name}") String name) {}
    }

    @ImportAutoConfiguration(PropertyPlaceholderAutoConfiguration.class)
    @EnableConfigurationProperties({Cart.class, Lenient.class, Once.class, Socket.class, Unused.class, Mail.class})
    static class Beans {

        @Bean
        @ConfigurationPropertiesBinding
        static MoneyConverter moneyConverter() {
            return new MoneyConverter();
        }

        @Bean
        List<String> effects() {
            return EFFECTS;
        }

        @Bean
        @ConfigurationProperties("pool")
        Pool pool(Cart cart) {
            return new Pool("pool");
        }

        @Bean
        @Validated
        @ConfigurationProperties("queue")
        Sized queue(Cart cart) {
            return new Sized();
        }

        @Bean
        @Scope("prototype")
        @ConfigurationProperties("job")
        Sized job() {
            EFFECTS.add("job");
            return new Sized();
        }

        @Bean
        @ConfigurationProperties("driver")
        Properties driver() {
            return new Properties();
        }

        @Bean
        Reader banner(@Value("${width:1}") int width, Sized job) {
            EFFECTS.add("banner");
            return new StringReader("");
        }

        @Bean
        @Lazy
        String report(@Value("${pages:1}") int pages) {
            return "report";
        }
    }

    private App startWith(boolean refresh) {
        EFFECTS.clear();
        publish(ORDERS, REQUIRED + SALE);
        return start(
                application -> application.addPrimarySources(List.of(Beans.class, Service.class, Selling.class)),
                "registry:" + ORDERS,
                "spring.cloud.refresh.enabled=" + refresh,
                // Without the refresh, no bean needs to be listed.
                "spring.cloud.refresh.never-refreshable=" + (refresh ? "pool" : ""));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aValueThatWouldFailAStartIsRejected(boolean refresh) {
        App app = startWith(refresh);
        List<String> ofTheStart = new ArrayList<>(EFFECTS);

        for (String line : """
                cart.limit=x4711 -> property=cart.limit
                cart.limit=-4711 -> field=limit
                cart.least=4711 -> IllegalArgumentException bean=cart-
                cart.fee=x4711 -> property=cart.fee
                cart.limit=13 -> property=cart.limit
                mail.size=-4711 -> property=mail field=size
                queue.size=-4711 -> bean=queue
                pool.fee=x4711 -> bean=pool property=pool.fee
                pool.idle.size=x4711 -> bean=pool property=pool.idle.size
                pool.replicas[0].size=x4711 -> property=pool.replicas[0].size
                socket.port=x4711 -> property=socket.port
                once.size=x4711 -> property=once.size
                job.size=x4711 -> bean=job property=job.size
                width=x4711 -> bean=banner property=width
                timeout=x4711 -> property=timeout
                optional=x4711 -> property=optional
                ports=1,x4711 -> property=ports
                weights={a:'x4711'} -> property=weights
                seconds=4711 4711 -> property=seconds
                logging.level.shop=x4711 -> property=logging.level.shop
                """.lines().toList()) {
            String[] parts = line.split(" -> ", 2);
            publish(ORDERS, REQUIRED + SALE + parts[0]);
            app.awaitHeldBack(parts[1]);
            assertThat(app.heldBack()).doesNotContain("4711");
        }
        publish(ORDERS, SALE);
        app.awaitHeldBack("property=required");
        publish(ORDERS, REQUIRED + "sale.enabled=true");
        app.awaitHeldBack("sale");

        assertThat(app.get("sale.name")).isEqualTo("summer");
        assertThat(EFFECTS).isEqualTo(ofTheStart);
        stop(app, ORDERS, REQUIRED + SALE);
    }

    @Test
    void aRemovedKeyAndAChangedConditionExcuseNoValueThatCannotBeConverted() {
        App app = startWith(true);
        restartNeededAfter(app, ORDERS, REQUIRED + "sale.enabled=false\ncart.least=1");

        publish(ORDERS, REQUIRED + "sale.enabled=false\ncart.limit=x");

        app.awaitHeldBack("property=cart.limit");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTextWithWhichAStartSucceedsIsAppliedWithoutSideEffects(boolean refresh) {
        App app = startWith(refresh);
        List<String> ofTheStart = new ArrayList<>(EFFECTS);
        String text = REQUIRED + """
                cart.limit=2
                cart.fee=5 ct
                mail.size=2
                queue.size=2
                pool.fee=5 ct
                pool.idle.size=2
                pool.replicas[0].size=2
                pool.unknown=x
                driver.user=me
                lenient.size=x
                socket.port=2
                once.size=2
                job.size=2
                width=2
                timeout=2m
                optional=2
                ports=1,2
                weights={a:1,b:2}
                seconds=T(java.lang.Short).MAX_VALUE
                word=other
                unused.size=x
                pages=x
                """;

        assertThat(restartNeededAfter(app, ORDERS, text + SALE)).contains("pool", "banner");
        // The beans that need the name exist only during a sale.
        restartNeededAfter(app, ORDERS, text + "sale.enabled=false");
        assertThat(EFFECTS).isEqualTo(ofTheStart);

        EFFECTS.clear();
        App fresh = start(
                application -> application.addPrimarySources(List.of(Beans.class, Service.class, Selling.class)),
                "registry:" + ORDERS);
        assertThat(fresh.context().getBean(Cart.class).limit).isEqualTo(2);
    }
}
