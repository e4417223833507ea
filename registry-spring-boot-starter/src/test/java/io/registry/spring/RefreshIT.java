package io.registry.spring;

import static io.registry.spring.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.registry.spring.internal.config.ImportStatus;
import jakarta.validation.constraints.Min;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;

/** What a change does to the beans, the health and the metrics of a running application. */
@Tag("spring")
class RefreshIT extends WithImports {

    private static final String ORDERS = "orders.properties";

    static class Fees implements InitializingBean {
        final List<String> events = new CopyOnWriteArrayList<>();
        private final Map<String, String> fixedMap = new LinkedHashMap<>();
        private final List<String> fixedList = new ArrayList<>();
        private volatile String currency = "none";
        private volatile int baseRate;
        private volatile Map<String, String> rates = new LinkedHashMap<>();

        public String getCurrency() {
            return currency;
        }

        public void setCurrency(String currency) {
            events.add("currency=" + currency);
            this.currency = currency;
        }

        public int getBaseRate() {
            return baseRate;
        }

        public void setBaseRate(int baseRate) {
            events.add("baseRate=" + baseRate);
            this.baseRate = baseRate;
        }

        public Map<String, String> getRates() {
            return rates;
        }

        public void setRates(Map<String, String> rates) {
            this.rates = rates;
        }

        public Map<String, String> getFixedMap() {
            return fixedMap;
        }

        public List<String> getFixedList() {
            return fixedList;
        }

        @Override
        public void afterPropertiesSet() {
            events.add("initialized");
            if (baseRate < 0) {
                throw new IllegalArgumentException("negative");
            }
        }
    }

    @ConfigurationProperties("frozen")
    record Frozen(int value) {}

    /** Gets a proxy for its annotation, and has a property that cannot be read. */
    @Validated
    @ConfigurationProperties("checked")
    static class Checked {
        private volatile int count = 1;
        private volatile String upper = "";

        @Min(1)
        public int getCount() {
            return count;
        }

        public void setCount(int count) {
            this.count = count;
        }

        public void setLower(String lower) {
            upper = lower.toUpperCase(Locale.ROOT);
        }

        public String describe() {
            return count + upper;
        }
    }

    /** A scoped bean that notes its creation and its end. */
    static class Made implements Supplier<String>, DisposableBean {
        private final String value;
        private final List<String> events;

        Made(String value, List<String> events) {
            this.value = value;
            this.events = events;
            events.add("+" + value);
        }

        @Override
        public String get() {
            return value;
        }

        @Override
        public void destroy() {
            events.add("-" + value);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(Frozen.class)
    static class Beans {
        final List<String> events = new CopyOnWriteArrayList<>();
        volatile Runnable connecting = () -> {};

        @Bean
        @ConfigurationProperties("fees")
        Fees fees(@Value("${home-currency:EUR}") String currency) {
            Fees fees = new Fees();
            fees.setCurrency(currency);
            return fees;
        }

        @Bean
        @RefreshScope
        Made pool(Environment environment) {
            connecting.run();
            return new Made("pool" + environment.getProperty("poolSize", "0"), events);
        }

        @Bean
        @RefreshScope
        Made injected(Fees fees) {
            return new Made("injected" + fees.getBaseRate(), events);
        }

        @Bean
        @RefreshScope
        Made lookedUp(ObjectProvider<Fees> fees) {
            return new Made("lookedUp" + fees.getObject().getBaseRate(), events);
        }

        @Bean
        @RefreshScope
        Made derived(Made pool) {
            return new Made("of-" + pool.get(), events);
        }
    }

    private App startWith(String text, String... settings) {
        publish(ORDERS, text);
        App app = start(
                application -> application.addPrimarySources(List.of(Beans.class)), "registry:" + ORDERS, settings);
        beans(app).events.clear();
        fees(app).events.clear();
        return app;
    }

    private static Beans beans(App app) {
        return app.context().getBean(Beans.class);
    }

    private static Fees fees(App app) {
        return app.context().getBean(Fees.class);
    }

    private static String made(App app, String name) {
        return app.context().getBean(name, Made.class).get();
    }

    /** Publishes a text, and waits until the change is complete. */
    private void change(String text) {
        int before = logs.with(ORDERS + " has changed").size();
        publish(ORDERS, text);
        await(text, () -> logs.with(ORDERS + " has changed").size() > before);
    }

    @Test
    void onlyTheBeansOfChangedKeysAreTouched() {
        App app = startWith("fees.base-rate=1\npoolSize=1\nfees.rates.a=${random.int}");

        change("fees.base-rate=1\npoolSize=1\nfees.rates.a=${random.int}\nunrelated=1");
        assertThat(beans(app).events).isEmpty();

        change("fees.base-rate=1\npoolSize=2\nfees.rates.a=${random.int}");
        assertThat(beans(app).events).containsExactly("+pool2", "+of-pool2", "-pool1", "-of-pool1");
        assertThat(fees(app).events).isEmpty();

        beans(app).events.clear();
        change("fees.base-rate=2\npoolSize=2\nfees.rates.a=${random.int}");
        assertThat(fees(app).events).containsExactly("baseRate=2", "initialized");
        assertThat(beans(app).events).containsExactlyInAnyOrder("+injected2", "+lookedUp2", "-injected1", "-lookedUp1");
        assertThat(List.of("injected", "lookedUp", "derived"))
                .map(name -> made(app, name))
                .containsExactly("injected2", "lookedUp2", "of-pool2");
    }

    @Test
    void aPropertiesBeanGetsTheValuesOfARestart() {
        String rest = "\nfees.baseRate=${rate}";
        App app = startWith("fees.currency=USD\nfees.fixed-map.a=1\nfees.fixed-list=a,b\nrate=1" + rest);

        change("fees.fixed-map.b=2\nfees.fixed-list=c\nfees.rates.x=1\nfees.rates.y=2\nrate=5" + rest);
        assertThat(fees(app).events).containsExactly("baseRate=5", "currency=EUR", "initialized");
        assertThat(fees(app).getFixedMap()).isEqualTo(Map.of("b", "2"));
        assertThat(fees(app).getFixedList()).containsExactly("c");

        change("fees.fixed-map.b=2\nfees.fixed-list=c\nfees.rates.y=2\nfees.rates.x=1\nrate=5" + rest);
        assertThat(fees(app).getRates().keySet()).containsExactly("y", "x");
    }

    @Test
    void aValidatedBeanBehindAProxyFollowsValidChangesOnly() {
        publish(ORDERS, "checked.count=2");
        App app = start(
                application ->
                        application.addPrimarySources(List.of(Checked.class, MethodValidationPostProcessor.class)),
                "registry:" + ORDERS);
        Checked checked = app.context().getBean(Checked.class);
        assertThat(AopUtils.isAopProxy(checked)).isTrue();

        publish(ORDERS, "checked.count=0");
        app.awaitHeldBack("BindValidationException");
        assertThat(checked.describe()).isEqualTo("2");

        change("checked.count=3\nchecked.lower=a");
        assertThat(checked.describe()).isEqualTo("3A");
    }

    @Test
    void aRejectedChangeReachesNoCallerAndShowsInHealthAndMetrics() {
        App app = startWith("fees.base-rate=1\npoolSize=1", "registry.health.failure-status=DOWN");
        MeterRegistry meters = new SimpleMeterRegistry();
        app.context().getBean(ImportMetrics.class).bindTo(meters);
        await("up", () -> app.health().getStatus().getCode().equals("UP"));

        publish(ORDERS, "fees.base-rate=2\npoolSize=2\nsize=secret");
        app.awaitHeldBack("orders.properties=rejected: java.lang.NumberFormatException bean=scopedTarget.scoped");
        assertThat(app.health().getStatus().getCode()).isEqualTo("DEGRADED");
        assertThat(app.heldBack()).doesNotContain("secret");
        assertThat(heldBack(meters, "rejected")).isEqualTo(1);
        assertThat(fees(app).events).isEmpty();
        assertThat(made(app, "pool")).isEqualTo("pool1");
        assertThat(beans(app).events).doesNotContain("-pool1");

        publish(ORDERS, "fees.base-rate=-1\npoolSize=1");
        app.awaitHeldBack("IllegalArgumentException");
        await("restored", () -> fees(app).getBaseRate() == 1);
        publish(ORDERS, "a=\\u12");
        app.awaitHeldBack("malformed");
        edit(editor -> editor.removeConfig(ORDERS, ""));
        app.awaitHeldBack("deleted");
        assertThat(List.of(heldBack(meters, "rejected"), heldBack(meters, "deleted")))
                .containsExactly(0.0, 1.0);

        change("fees.base-rate=1\npoolSize=1\nfrozen.value=1");
        await("up again", () -> app.health().getDetails().containsKey("restartNeeded"));
        assertThat(app.health().getStatus().getCode()).isEqualTo("UP");
        assertThat(app.health().getDetails().get("restartNeeded")).asString().contains("Frozen");
        assertThat(meters.get("registry.import.restart.needed").gauge().value()).isEqualTo(1);
    }

    private static double heldBack(MeterRegistry meters, String reason) {
        return meters.get("registry.import.held.back")
                .tags("entry", "registry:DEFAULT_GROUP/" + ORDERS, "reason", reason)
                .gauge()
                .value();
    }

    @Test
    void callersKeepTheOldInstanceWhileTheNewOneIsCreated() {
        App app = startWith("poolSize=1");
        CompletableFuture<String> meanwhile = new CompletableFuture<>();
        beans(app).connecting = () -> meanwhile.complete(
                CompletableFuture.supplyAsync(() -> made(app, "pool")).join());

        change("poolSize=2");

        assertThat(meanwhile.join()).isEqualTo("pool1");
        assertThat(made(app, "pool")).isEqualTo("pool2");
    }

    @Test
    void newKeysArriveAfterOverlappingBindsHaveLeftSpringsCacheOn() {
        App app = startWith("fees.rates.a=1");
        ConfigurationPropertyCaching.get(app.context().getEnvironment()).enable();

        change("fees.rates.a=2");
        change("fees.rates.a=2\nfees.rates.b=1");

        assertThat(fees(app).getRates()).containsOnlyKeys("a", "b");
    }

    @Test
    void aTextIsTriedAgainUntilAnotherFaultHasPassed() {
        App app = startWith("poolSize=1");
        beans(app).connecting = () -> {
            throw new IllegalStateException("no database");
        };
        publish(ORDERS, "poolSize=2");
        app.awaitHeldBack("bean=scopedTarget.pool");

        beans(app).connecting = () -> {};

        await("applied", () -> made(app, "pool").equals("pool2"));
        app.awaitHeldBack("nothing");
    }

    @Test
    void aTextThatAListenerHasRejectedIsTakenBackUntilARefresh() {
        App app = startWith("poolSize=1");
        CompletableFuture<Boolean> mended = new CompletableFuture<>();
        app.context().addApplicationListener(event -> {
            if (event instanceof EnvironmentChangeEvent
                    && !mended.isDone()
                    && app.get("poolSize").equals("2")) {
                throw new IllegalStateException("not now");
            }
        });
        publish(ORDERS, "poolSize=2");
        app.awaitHeldBack("rejected");
        assertThat(made(app, "pool")).isEqualTo("pool1");

        mended.complete(true);
        app.context().getBean(ContextRefresher.class).refresh();

        await("applied", () -> made(app, "pool").equals("pool2"));
    }

    @Test
    void textsThatWorkOnlyTogetherAreAppliedTogether() {
        publish("shared.properties", "before=1");
        publish("other.properties", "shop.limit=1");
        publish(ORDERS, "size=${before}");
        App app = start("registry:shared.properties,registry:other.properties,registry:" + ORDERS);

        publish("other.properties", "shop.limit=many");
        app.awaitHeldBack("other.properties");
        publish("shared.properties", "after=2");
        app.awaitHeldBack("shared.properties");
        publish(ORDERS, "size=${after}");

        await("renamed", () -> app.size() == 2);
        await("only the bad one is held back", () -> app.heldBack().matches("\\{[^,]*other.properties[^,]*}"));
    }

    @Test
    void aNestedImportComesAndGoesWithItsEntry() {
        publish("sale.properties", "shop.limit=many");
        App app = startWith("shop.limit=1");

        publish(ORDERS, "shop.limit=1\nspring.config.import=registry:sale.properties");
        app.awaitHeldBack("orders.properties=rejected");
        assertThat(app.shop().limit).isEqualTo(1);
        publish("sale.properties", "shop.limit=9");
        await("cured by the nested entry", () -> app.shop().limit == 9);
        app.awaitHeldBack("nothing");

        change("shop.limit=2");
        assertThat(app.shop().limit).isEqualTo(2);
        ImportStatus status = app.context().getBean(ImportStatus.class);
        List<String> followed = new CopyOnWriteArrayList<>();
        status.watch(entries -> followed.add(entries.toString()));
        await("no longer followed", () -> !followed.get(followed.size() - 1).contains("sale"));
    }

    @Test
    void aChangeOfTheProfilesIsHeldBack() {
        publish("orders-prod.properties", "shop.limit=1");
        publish("orders-test.properties", "shop.limit=9");
        String secret = "\nsecret=" + cipher("a");
        App app = startWith("spring.profiles.active=prod" + secret, "encrypt.key=key");

        publish(ORDERS, "spring.profiles.active=test" + secret);
        app.awaitHeldBack("profiles: ");
        app.context().getBean(ContextRefresher.class).refresh();

        assertThat(app.shop().limit).isEqualTo(1);
    }

    @Test
    void aCorrectedTypeIsNoticed() {
        App app = start("optional:registry:orders");
        publish("orders", "shop.limit: 5");
        app.awaitHeldBack("type: text");

        edit(editor -> editor.publishConfig("orders", "", "shop.limit: 5", "yaml"));

        await("parsed", () -> app.shop().limit == 5);
    }

    @Test
    void aLogLevelEndsWithItsKey() {
        App app = startWith("logging.level.first.of.refresh=trace");
        change("a=1");
        publish(ORDERS, "size=many\nlogging.level.second.of.refresh=trace");
        app.awaitHeldBack("rejected");

        assertThat(List.of("first.of.refresh", "second.of.refresh"))
                .noneMatch(name -> LoggerFactory.getLogger(name).isTraceEnabled());
    }

    @Test
    void aRecursiveAliasIsMalformed() {
        publish("orders.yaml", "shop.limit: 1");
        App app = start("registry:orders.yaml");
        publish("orders.yaml", "loop: &loop\n  again: *loop");
        app.awaitHeldBack("malformed");
        stop(app, "orders.yaml", "shop.limit: 1");

        assertThat(start("registry:orders.yaml").shop().limit).isEqualTo(1);
    }
}
