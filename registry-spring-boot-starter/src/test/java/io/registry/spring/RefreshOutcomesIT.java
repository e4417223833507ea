package io.registry.spring;

import static io.registry.spring.Applications.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.search.Search;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.annotation.PreDestroy;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.util.Assert;
import org.springframework.web.client.RestClient;

/** Which outcome a change has for beans that do not simply take it. {@link RealBeansIT} has those of libraries. */
@Tag("spring")
class RefreshOutcomesIT extends WithImports {

    private static final String ORDERS = "orders.properties";
    private static final String GATEWAY = "spring.cloud.gateway.server.webflux.";

    static class Range implements InitializingBean {
        volatile int from;
        volatile int to = 100;
        volatile String name = "";
        volatile boolean started;

        public void setFrom(int from) {
            Assert.isTrue(from <= to, "above the end");
            this.from = from;
        }

        public void setTo(int to) {
            this.to = to;
        }

        public void setName(String name) {
            Assert.state(!started, "sealed");
            this.name = name;
        }

        @Override
        public void afterPropertiesSet() {
            started = true;
            Assert.isTrue(from >= 0, "negative: " + from);
        }
    }

    static class Once extends Range {
        @Override
        public void afterPropertiesSet() {
            Assert.state(!started, "already started");
            started = true;
        }
    }

    /** Its getter is that of a Kotlin property with {@code lateinit}. */
    static class Late {
        private volatile @Nullable String word;

        public String getWord() {
            return Objects.requireNonNull(word, "lateinit property word has not been initialized");
        }

        public void setWord(String word) {
            this.word = word;
        }
    }

    static class Worker extends Range {
        final ExecutorService thread = Executors.newSingleThreadExecutor();

        @PreDestroy
        void end() {
            thread.shutdownNow();
        }
    }

    static class Exclusive extends Scoped implements AutoCloseable {
        private final Semaphore lock;

        Exclusive(int size, Semaphore lock) {
            super(size);
            Assert.isTrue(size >= 0, "negative");
            Assert.state(lock.tryAcquire(), "held");
            this.lock = lock;
        }

        @Override
        public void close() {
            lock.release();
        }
    }

    static class Pool extends Scoped implements AutoCloseable {
        private final StringReader connection = new StringReader("a");

        Pool(int size) {
            super(size);
        }

        public Reader getResource() {
            return connection;
        }

        @Override
        public void close() {
            connection.close();
        }
    }

    @EnableConfigurationProperties(ServerProperties.class)
    static class Beans {
        private final Semaphore lock = new Semaphore(1);

        @Bean
        @ConfigurationProperties("range")
        Range range() {
            return new Range();
        }

        @Bean
        @ConfigurationProperties("once")
        Once once() {
            return new Once();
        }

        @Bean
        @ConfigurationProperties("late")
        Late late() {
            return new Late();
        }

        @Bean
        @ConfigurationProperties("worker")
        Worker worker() {
            return new Worker();
        }

        @Bean
        @RefreshScope
        Exclusive exclusive(@Value("${slots:0}") int slots) {
            return new Exclusive(slots, lock);
        }

        @Bean
        @RefreshScope
        Pool pool(@Value("${connections:0}") int connections) {
            return new Pool(connections);
        }

        @Bean
        @Lazy
        String greeting(Environment environment) {
            return environment.getProperty("word", "");
        }

        @Bean
        @ConditionalOnProperty("sale.enabled")
        String sale() {
            return "sale";
        }
    }

    private App startWith(String text, String... settings) {
        publish(ORDERS, text);
        return start(
                application -> application.addPrimarySources(List.of(Beans.class)), "registry:" + ORDERS, settings);
    }

    private void change(App app, String text, String... restartNeeded) {
        assertThat(restartNeededAfter(app, ORDERS, text)).as(text).isEqualTo(List.of(restartNeeded));
    }

    @Test
    void settersThatDependOnEachOtherFollowAndASealedBeanKeepsAllItsValues() {
        App app = startWith("range.from=2\nrange.to=4");
        Range range = app.context().getBean("range", Range.class);

        change(app, "range.from=8\nrange.to=16");
        assertThat(List.of(range.from, range.to)).containsExactly(8, 16);

        change(app, "range.from=9\nrange.to=16\nrange.name=new\nshop.limit=2", "range");
        change(app, "range.from=9\nrange.to=17\nrange.name=new\nshop.limit=2", "range");
        assertThat(List.of(range.from, range.to, app.shop().limit)).containsExactly(8, 16, 2);

        change(app, "range.from=9\nrange.to=17\nshop.limit=2");
        assertThat(List.of(range.from, range.to)).containsExactly(9, 17);

        change(app, "range.from=9\nrange.to=17\nrange.name=new", "range");
        change(app, "range.from=9\nrange.to=17");
        change(app, "range.from=1\nrange.to=2");
        assertThat(List.of(range.from, range.to)).containsExactly(1, 2);
    }

    @Test
    void beansThatCannotStartTwiceHoldBackNoOtherKey() {
        App app = startWith("shop.limit=1");

        change(app, "shop.limit=2\nonce.from=1\nworker.from=1\nslots=1", "exclusive", "once", "worker");

        assertThat(app.shop().limit).isEqualTo(2);
        // Each new attempt sets the value until the init callback has refused.
        await("the bean has its old value", () -> app.context().getBean(Once.class).from == 0);
        assertThat(app.context().getBean(Worker.class).thread.isShutdown()).isFalse();
        assertThat(app.context().getBean(Exclusive.class).size()).isZero();

        app.context()
                .getBean(org.springframework.cloud.context.scope.refresh.RefreshScope.class)
                .refreshAll();
        change(app, "slots=1");
        assertThat(app.context().getBean(Exclusive.class).size()).isEqualTo(1);
    }

    @Test
    void aValueThatWouldFailAStartIsRejectedWithBeanAndProperty() {
        App app = startWith("shop.limit=1");
        Range range = app.context().getBean("range", Range.class);

        Map.of(
                        "range.from=-4711", "bean=range property=range.from",
                        "worker.from=x4711", "bean=worker property=worker.from",
                        "slots=-4711", "bean=scopedTarget.exclusive property=slots",
                        "logging.level.shop=x4711", "property=logging.level.shop")
                .forEach((line, names) -> {
                    publish(ORDERS, "shop.limit=2\n" + line);
                    app.awaitHeldBack(names);
                    assertThat(app.heldBack()).doesNotContain("4711");
                    // Each new attempt sets the value until the init callback has rejected it.
                    await("the bean has its old value", () -> range.from == 0);
                    assertThat(app.shop().limit).isEqualTo(1);
                    assertThat(app.health().getDetails()).doesNotContainKey("restartNeeded");
                });
    }

    @Test
    void aRemovedPropertyThatHasNoDefaultWaitsForARestart() {
        App app = startWith("late.word=a");
        change(app, "late.word=b");

        change(app, "shop.limit=2", "late");

        assertThat(app.shop().limit).isEqualTo(2);
        assertThat(app.context().getBean(Late.class).getWord()).isEqualTo("b");
    }

    @Test
    void whatOnlyAStartReadsIsNamedUntilItsValueIsBack() {
        App app = startWith("word=a");
        change(app, "word=b");
        assertThat(app.context().getBean("greeting")).isEqualTo("b");

        change(app, "word=a", "greeting");
        change(app, "word=b\nsale.enabled=true", "beanDefinitions");
        change(app, "word=b\nlogging.pattern.console=%m", "springBootLoggingSystem");
        change(app, "word=b\nserver.port=1", "server-" + ServerProperties.class.getName());
        change(app, "word=b");
    }

    @Test
    void whatAReplacedPoolHasLentStaysUsable() throws IOException {
        App app = startWith("connections=1");
        Pool pool = app.context().getBean(Pool.class);
        Reader lent = pool.getResource();

        change(app, "connections=2");

        assertThat(pool.size()).isEqualTo(2);
        assertThat(lent.read()).isEqualTo('a');
        app.context().close();
        assertThatIOException().isThrownBy(lent::read);
    }

    @Test
    void aScopedBeanCanBeListedAsNeverRefreshable() {
        App app = startWith("size=1", "spring.cloud.refresh.never-refreshable=scoped");

        change(app, "size=2", "scoped");

        assertThat(app.context().getBean("scoped", Scoped.class).size()).isEqualTo(1);
    }

    private App startGateway() {
        return start(
                application -> {
                    application.addPrimarySources(List.of(Applications.Application.class));
                    application.setWebApplicationType(WebApplicationType.REACTIVE);
                },
                "registry:" + ORDERS,
                GATEWAY + "enabled=true",
                "server.port=0",
                "server.address=127.0.0.1",
                "registry.registration.enabled=false");
    }

    private static String route(String service, String filter) {
        return String.join(
                "\n" + GATEWAY + "routes[0].",
                "",
                "predicates[0]=Path=/**",
                "uri=lb://" + service,
                "filters[0]=" + filter);
    }

    private static boolean routesTo(App app, String service) {
        return app.context()
                .getBean(RouteLocator.class)
                .getRoutes()
                .toStream()
                .anyMatch(each -> each.getUri().toString().equals("lb://" + service));
    }

    @Test
    void theRoutesOfAGatewayFollowWithoutARestart() {
        publish(ORDERS, route("stock", "StripPrefix=1"));
        App app = startGateway();

        change(app, route("billing", "StripPrefix=1"));

        await("routed", () -> routesTo(app, "billing"));
    }

    @Test
    void routesThatCannotBeBuiltAreNamedUntilTheyBuildAgain() {
        publish(ORDERS, route("stock", "StripPrefix=1"));
        App app = startGateway();
        MeterRegistry meters = new SimpleMeterRegistry();
        app.context().getBean(ImportMetrics.class).bindTo(meters);
        Search gauge = meters.find("registry.import.held.back").tags("entry", "routes", "reason", "rejected");

        change(app, route("billing", "StripPrefx=1"));
        app.awaitHeldBack("routes=rejected: java.lang.IllegalArgumentException unknown filter=StripPrefx");
        change(app, route("billing", "StripPrefx=1") + "\nshop.limit=2");
        assertThat(app.shop().limit).isEqualTo(2);
        assertThat(app.health().getStatus().getCode()).isEqualTo("DEGRADED");
        assertThat(gauge.gauges()).extracting(Gauge::value).containsExactly(1.0);
        assertThat(routesTo(app, "stock")).isTrue();

        change(app, route("billing", "StripPrefix=1").replace("Path=", "Paht="));
        app.awaitHeldBack("unknown predicate=Paht");
        change(app, route("billing", "StripPrefix=hush"));
        app.awaitHeldBack("property=parts");
        assertThat(app.heldBack()).doesNotContain("hush");
        change(app, route("billing", "AddRequestHeader Key, hush"));
        app.awaitHeldBack("unknown filter");
        assertThat(app.heldBack()).doesNotContain("hush");

        change(app, route("billing", "StripPrefix=1"));
        app.awaitHeldBack("nothing");
        assertThat(app.health().getStatus().getCode()).isEqualTo("UP");
        assertThat(gauge.gauges()).extracting(Gauge::value).containsExactly(0.0);
        await("routed", () -> routesTo(app, "billing"));
    }

    /** A client and an executor, and a client that is built from a properties bean, with the scope and without. */
    static class Partners {

        @Bean
        @RefreshScope
        RestClient payments(@Value("${payments.url}") String url) {
            return RestClient.create(url);
        }

        @Bean
        @RefreshScope
        ThreadPoolTaskExecutor exports(@Value("${exports.threads}") int threads) {
            ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
            executor.setCorePoolSize(threads);
            return executor;
        }

        @Bean
        @RefreshScope
        RestClient scopedCopy(Shop shop) {
            return RestClient.create(shop.items.get(0));
        }

        @Bean
        RestClient plainCopy(Shop shop) {
            return RestClient.create(shop.items.get(0));
        }
    }

    @Test
    void aClientOrExecutorFollowsInTheRefreshScopeAndIsNotNamedOutsideIt() {
        String text = "payments.url=http://127.0.0.N\nshop.items=http://127.0.0.N\nexports.threads=N";
        publish(ORDERS, text.replace('N', '1'));
        App app = start(application -> application.addPrimarySources(List.of(Partners.class)), "registry:" + ORDERS);
        ThreadPoolTaskExecutor exports = app.context().getBean("exports", ThreadPoolTaskExecutor.class);
        List<RestClient> clients = Stream.of("payments", "scopedCopy", "plainCopy")
                .map(name -> app.context().getBean(name, RestClient.class))
                .toList();
        assertThat(clients).map(RefreshOutcomesIT::calledHost).containsOnly("127.0.0.1");
        assertThat(exports.getCorePoolSize()).isEqualTo(1);

        change(app, text.replace('N', '2'));

        assertThat(clients).map(RefreshOutcomesIT::calledHost).containsExactly("127.0.0.2", "127.0.0.2", "127.0.0.1");
        assertThat(exports.getCorePoolSize()).isEqualTo(2);
    }

    /** Sends nothing. */
    private static String calledHost(RestClient client) {
        return Objects.requireNonNull(client.mutate()
                .requestInterceptor((request, body, execution) ->
                        new MockClientHttpResponse(request.getURI().getHost().getBytes(UTF_8), 200))
                .build()
                .get()
                .uri("/")
                .retrieve()
                .body(String.class));
    }

    @Test
    void withoutARefreshPropertiesBeansAreNamed() {
        publish(ORDERS, "shop.limit=1");
        App app = start("registry:" + ORDERS, "spring.cloud.refresh.enabled=false");

        change(app, "shop.limit=2", "shop-" + Shop.class.getName());
    }
}
