package io.registry.spring;

import static io.registry.spring.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.openfeign.FeignClientProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.util.Assert;

/** After a change, an application's own beans show what they show after a fresh start, or the health names them. */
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

    /** Has state of its own, but no copy. */
    static class Keeper implements Probe {
        final Shop shop;
        final AtomicInteger calls = new AtomicInteger();
        final Semaphore permits = new Semaphore(0);

        Keeper(Shop shop) {
            this.shop = shop;
        }

        @Override
        public Object get() {
            calls.incrementAndGet();
            return shop.limit + " " + permits.availablePermits();
        }
    }

    static class InConstructor extends Keeper {
        InConstructor(Shop shop) {
            super(shop);
            permits.release(Permits.of(shop));
        }
    }

    static final class Permits {
        private Permits() {}

        static int of(Shop shop) {
            return shop.limit * 10;
        }
    }

    static class InCallback extends Keeper {
        InCallback(Shop shop) {
            super(shop);
        }

        @PostConstruct
        void open() {
            permits.release(shop.limit);
        }
    }

    static class OnFirstCall extends Keeper {
        private String label = "";

        OnFirstCall(Shop shop) {
            super(shop);
        }

        @Override
        public Object get() {
            if (label.isEmpty()) {
                label = "at most " + shop.limit;
            }
            return label;
        }
    }

    static class Keepers {
        @Bean
        Keeper keeper(Shop shop) {
            return new Keeper(shop);
        }

        @Bean
        Keeper inFactory(Shop shop) {
            Keeper keeper = new Keeper(shop);
            keeper.permits.release(shop.limit);
            return keeper;
        }

        @Bean
        Keeper inConstructor(Shop shop) {
            return new InConstructor(shop);
        }

        @Bean
        Keeper inCallback(Shop shop) {
            return new InCallback(shop);
        }

        @Bean
        Keeper onFirstCall(Shop shop) {
            return new OnFirstCall(shop);
        }
    }

    @EnableConfigurationProperties
    static class Child {
        @Bean
        Keeper keeper(Shop shop) {
            return new Keeper(shop);
        }

        @Bean
        Keeper copier(Shop shop) {
            return new InConstructor(shop);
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

    static class Client implements AutoCloseable {
        final int limit;
        volatile boolean closed;

        Client(int limit) {
            this.limit = limit;
        }

        int call() {
            Assert.state(!closed, "closed");
            return limit;
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    static final class Shared {
        static final List<ExecutorService> POOLS = new CopyOnWriteArrayList<>();

        private Shared() {}

        static ExecutorService pool() {
            ExecutorService pool = Executors.newSingleThreadExecutor();
            POOLS.add(pool);
            return pool;
        }

        static void end() {
            POOLS.forEach(ExecutorService::shutdownNow);
        }
    }

    static class InStaticField extends Limit {
        static final ExecutorService POOL = Shared.pool();

        @PreDestroy
        void end() {
            POOL.shutdownNow();
        }
    }

    static class InOtherClass extends Limit {
        @PreDestroy
        void end() {
            Shared.end();
        }
    }

    static class ClosedCopy extends Limit implements AutoCloseable {
        static final ExecutorService POOL = Shared.pool();

        @Override
        public void close() {
            POOL.shutdownNow();
        }
    }

    static class InArray extends Limit {
        final ExecutorService[] pools = {Shared.pool()};

        @PreDestroy
        void end() {
            pools[0].shutdownNow();
        }
    }

    static class FarAway extends Limit {
        final Map<String, List<List<List<Runnable>>>> endings =
                Map.of("pools", List.of(List.of(List.of(Shared.pool()::shutdownNow))));

        @PreDestroy
        void end() {
            endings.values().forEach(each -> each.get(0).get(0).get(0).run());
        }
    }

    interface Pools {
        void release();
    }

    static class InOtherBean extends Limit {
        private final Pools pools;

        InOtherBean(Pools pools) {
            this.pools = pools;
        }

        @PreDestroy
        void end() {
            pools.release();
        }
    }

    static class SharedPools implements Pools {
        @Override
        public void release() {
            Shared.end();
        }
    }

    static class Owners {
        @Bean
        Pools pools() {
            return new SharedPools();
        }

        @Bean
        @ConfigurationProperties("shop")
        Limit inOtherBean(Pools pools) {
            return new InOtherBean(pools);
        }

        @Bean
        @ConfigurationProperties("shop")
        Limit inStaticField() {
            return new InStaticField();
        }

        @Bean
        @ConfigurationProperties("shop")
        Limit inOtherClass() {
            return new InOtherClass();
        }

        @Bean
        @ConfigurationProperties("shop")
        Limit closedCopy() {
            return new ClosedCopy();
        }

        @Bean
        @ConfigurationProperties("shop")
        Limit inArray() {
            return new InArray();
        }

        @Bean
        @ConfigurationProperties("shop")
        Limit farAway() {
            return new FarAway();
        }
    }

    static class Rebuilding extends Limit {
        final AtomicReference<Client> reference = new AtomicReference<>();

        @PostConstruct
        void open() {
            reference.set(new Client(limit));
        }

        @PreDestroy
        void end() {
            client().close();
        }

        Client client() {
            return reference.updateAndGet(client -> client);
        }

        @Override
        public Object get() {
            return client().call();
        }
    }

    static class Closing extends Rebuilding implements AutoCloseable {
        @Override
        public void close() {
            end();
        }
    }

    /** Nothing shows that its clients are its own. */
    static class NeverClosing extends Limit {
        private final AtomicReference<Client> reference = new AtomicReference<>();

        @PostConstruct
        void open() {
            reference.set(new Client(limit));
        }

        @PreDestroy
        void forget() {
            reference.set(null);
        }
    }

    static class BuildingOnce extends Rebuilding {
        @Override
        void open() {
            reference.compareAndSet(null, new Client(limit));
        }
    }

    /** Its second client cannot start beside the first, as if both needed one port. */
    @SuppressWarnings("NullAway.Init") // the callback sets the client
    static class Exclusive extends Limit {
        private final Semaphore port = new Semaphore(1);
        private volatile Client client;

        @PostConstruct
        void open() {
            client = new Client(limit);
            client.closed = !port.tryAcquire();
            client.call();
        }

        @PreDestroy
        void end() {
            client.close();
            port.release();
        }

        @Override
        public Object get() {
            return client.call();
        }
    }

    static class Refilling extends Limit {
        private final List<Integer> limits = new CopyOnWriteArrayList<>();

        @PostConstruct
        void fill() {
            limits.add(limit);
        }

        @PreDestroy
        void empty() {
            limits.clear();
        }

        @Override
        public Object get() {
            return List.copyOf(limits);
        }
    }

    static class Callbacks {
        @Bean
        @ConfigurationProperties("shop")
        Rebuilding rebuilding() {
            return new Rebuilding();
        }

        @Bean
        @ConfigurationProperties("shop")
        Closing closing() {
            return new Closing();
        }

        @Bean
        Probe copier(Closing closing) {
            int limit = closing.limit;
            return () -> limit;
        }

        @Bean
        @ConfigurationProperties("shop")
        Limit neverClosing() {
            return new NeverClosing();
        }

        @Bean
        @ConfigurationProperties("shop")
        Limit buildingOnce() {
            return new BuildingOnce();
        }

        @Bean
        @ConfigurationProperties("shop")
        Limit exclusive() {
            return new Exclusive();
        }

        @Bean
        @ConfigurationProperties("shop")
        Limit refilling() {
            return new Refilling();
        }
    }

    static class Lending {
        @Bean
        @ConfigurationProperties("shop")
        Rebuilding lender() {
            return new Rebuilding();
        }

        @Bean
        Probe borrower(Rebuilding lender) {
            return lender.client()::call;
        }
    }

    record Facade(Rebuilding lender) {}

    static class LendingFurther {
        @Bean
        @ConfigurationProperties("shop")
        Rebuilding first() {
            return new Rebuilding();
        }

        @Bean
        Facade facade(Rebuilding first) {
            return new Facade(first);
        }

        @Bean
        Probe behindFacade(Facade facade) {
            return facade.lender().client()::call;
        }

        @Bean
        @ConfigurationProperties("shop")
        Rebuilding second() {
            return new Rebuilding();
        }

        /** Like the clients that libraries make of an interface. */
        @Bean
        Probe behindProxy(Rebuilding second) {
            Probe target = second.client()::call;
            return (Probe) Proxy.newProxyInstance(
                    Probe.class.getClassLoader(),
                    new Class<?>[] {Probe.class},
                    (proxy, method, arguments) -> method.invoke(target, arguments));
        }
    }

    /** Its destroy callback also ends a job, which a second initialization would otherwise double. */
    @SuppressWarnings("NullAway.Init") // the callback sets the job
    static class Polling extends Rebuilding {
        private final ScheduledExecutorService scheduler;
        private Future<?> job;

        Polling(ScheduledExecutorService scheduler) {
            this.scheduler = scheduler;
        }

        @Override
        void open() {
            super.open();
            job = scheduler.scheduleAtFixedRate(this::get, 1, 1, TimeUnit.HOURS);
        }

        @Override
        void end() {
            job.cancel(false);
            super.end();
        }
    }

    static class Jobs {
        @Bean
        ScheduledThreadPoolExecutor scheduler() {
            ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1);
            scheduler.setRemoveOnCancelPolicy(true);
            return scheduler;
        }

        @Bean
        @ConfigurationProperties("shop")
        Limit polling(ScheduledThreadPoolExecutor scheduler) {
            return new Polling(scheduler);
        }
    }

    /** Its executor has as many threads as the limit. */
    @SuppressWarnings("NullAway.Init") // the callback sets the executor
    static class Pooling extends Limit {
        volatile ThreadPoolExecutor pool;

        @PostConstruct
        void open() {
            pool = (ThreadPoolExecutor) Executors.newFixedThreadPool(limit);
        }

        @PreDestroy
        void end() {
            pool.shutdownNow();
        }

        @Override
        public Object get() {
            return CompletableFuture.supplyAsync(pool::getCorePoolSize, pool).join();
        }
    }

    @SuppressWarnings("NullAway.Init") // the callback sets the executor
    static class SpringPooling extends Limit {
        volatile ThreadPoolTaskExecutor pool;

        @PostConstruct
        void open() {
            pool = new ThreadPoolTaskExecutor();
            pool.setCorePoolSize(limit);
            pool.initialize();
        }

        @PreDestroy
        void end() {
            pool.shutdown();
        }

        @Override
        public Object get() {
            return pool.submitCompletable(pool::getCorePoolSize).join();
        }
    }

    /** A second initialization would start a second consumer. */
    static class Consuming extends Pooling {
        @Override
        void open() {
            super.open();
            pool.execute(LockSupport::park);
        }

        @Override
        public Object get() {
            return pool.getCorePoolSize();
        }
    }

    static class Workers {
        @Bean
        @ConfigurationProperties("shop")
        Pooling pooling() {
            return new Pooling();
        }

        @Bean
        @ConfigurationProperties("shop")
        SpringPooling springPooling() {
            return new SpringPooling();
        }

        @Bean
        @ConfigurationProperties("shop")
        Consuming consuming() {
            return new Consuming();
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

    /** Returns the beans that the health names. It is complete once a change of only a comment has followed. */
    private List<Object> change(App app, String text) {
        for (String each : List.of(text, text + "\n#")) {
            int changes = logs.with("has changed").size();
            publish(ORDERS, each);
            await(text, () -> {
                assertThat(app.heldBack()).isEqualTo("nothing");
                return logs.with("has changed").size() > changes;
            });
        }
        return new ArrayList<>((List<?>) app.health().getDetails().getOrDefault("restartNeeded", List.of()));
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

    /** Changes the limit up, down and back. Exactly the beans that differ from a fresh start must be named. */
    private void assertOnlyTheseWait(App app, Class<?> beans, String... waiting) {
        assertThat(differing(app.context(), fresh(beans))).isEmpty();
        for (int limit : List.of(3, 1)) {
            assertThat(change(app, "shop.limit=" + limit))
                    .containsExactlyElementsOf(differing(app.context(), fresh(beans)))
                    .containsExactly((Object[]) waiting);
        }
        assertThat(change(app, "shop.limit=2")).isEmpty();
        assertThat(differing(app.context(), fresh(beans))).isEmpty();
    }

    @Test
    void aBeanThatKeepsAPropertiesBeanIsNamedIfItAlsoCopiesFromIt() {
        assertOnlyTheseWait(
                running(Keepers.class), Keepers.class, "inCallback", "inConstructor", "inFactory", "onFirstCall");
    }

    @Test
    void theBeansOfAChildContextAreNamed() {
        App app = running(Feign.class);
        ApplicationContext child = childOf(app.context());

        assertThat(change(app, "shop.limit=3"))
                .containsExactlyElementsOf(differing(child, childOf(fresh(Feign.class))))
                .containsExactly("bound", "copier", "injected");
        assertThat(change(app, "shop.limit=2")).isEmpty();
    }

    @Test
    void thePropertiesThatSpringCloudLooksUpForItsChildContextsAreNamed() {
        App app = running(Feign.class);

        assertThat(change(app, "shop.limit=2\nspring.cloud.openfeign.client.config.default.read-timeout=1"))
                .containsExactly("spring.cloud.openfeign.client-" + FeignClientProperties.class.getName());
    }

    @Test
    void noResourceIsDestroyedWhereverItIsHeld() {
        App app = running(Owners.class);

        List<Object> named = change(app, "shop.limit=3");

        assertThat(Shared.POOLS).isNotEmpty().noneMatch(ExecutorService::isShutdown);
        assertThat(named).containsAll(differing(app.context(), fresh(Owners.class)));
    }

    @Test
    void aBeanFollowsThroughItsCallbacksAndItsOldClientStaysOpenForItsCallers() {
        App app = running(Callbacks.class);
        Client old = app.context().getBean("rebuilding", Rebuilding.class).client();

        change(app, "shop.limit=3");
        assertThat(old.call()).isEqualTo(2);
        change(app, "shop.limit=2");
        assertOnlyTheseWait(app, Callbacks.class, "buildingOnce", "copier", "exclusive", "neverClosing");

        app.context().close();
        assertThat(old.closed).isTrue();
    }

    @Test
    void aBeanThatRebuildsItsExecutorFollowsAndTheOldOneFinishesItsTasks() {
        App app = running(Workers.class);
        List<ExecutorService> old = List.of(
                app.context().getBean("pooling", Pooling.class).pool,
                app.context().getBean(SpringPooling.class).pool.getThreadPoolExecutor());
        CompletableFuture<String> input = new CompletableFuture<>();
        List<Future<String>> tasks =
                old.stream().map(pool -> pool.submit(() -> input.get())).toList();

        try {
            assertOnlyTheseWait(app, Workers.class, "consuming");
            assertThat(old).noneMatch(ExecutorService::isShutdown);
            app.context().close();
        } finally {
            input.complete("done");
        }

        await("the old executors end", () -> old.stream().allMatch(ExecutorService::isTerminated));
        assertThat(tasks)
                .allSatisfy(
                        task -> assertThat(task).succeedsWithin(Duration.ZERO).isEqualTo("done"));
    }

    @Test
    void anOldClientThatAnotherBeanHasTakenIsNeverClosed() {
        App app = running(Lending.class);
        Client old = app.context().getBean(Rebuilding.class).client();

        assertThat(change(app, "shop.limit=3")).contains("borrower");
        assertThat(differing(app.context(), fresh(Lending.class))).containsExactly("borrower");

        app.context().close();
        assertThat(old.closed).isFalse();
    }

    @Test
    void anOldClientBehindAThirdBeanOrAProxyIsNeverClosed() {
        App app = running(LendingFurther.class);
        List<Client> old = app.context().getBeansOfType(Rebuilding.class).values().stream()
                .map(Rebuilding::client)
                .toList();

        List<Object> named = change(app, "shop.limit=3");

        app.context().close();
        assertThat(old).extracting(client -> client.closed).containsExactly(false, false);
        assertThat(named).contains("first", "second");
    }

    @Test
    void aBeanWaitsIfItsDestroyCallbackEndsAJobBesideItsClient() {
        App app = running(Jobs.class);

        List<Object> named = change(app, "shop.limit=3");

        assertThat(app.context().getBean(ScheduledThreadPoolExecutor.class).getQueue())
                .hasSize(1);
        assertThat(named).containsExactly("polling");
    }
}
