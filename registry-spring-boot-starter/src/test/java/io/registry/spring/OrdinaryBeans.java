package io.registry.spring;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.Writer;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.util.Assert;
import org.springframework.web.client.RestClient;

/** The beans of the table in {@link OrdinaryBeansIT}. Each is written as its author would for a start and a stop. */
@SuppressWarnings({"NullAway.Init", "UnusedVariable"}) // callbacks set the fields, and some only hold their value
final class OrdinaryBeans {

    private OrdinaryBeans() {}

    @ConfigurationProperties("shop")
    public static class Plain {
        volatile int limit;

        public void setLimit(int limit) {
            this.limit = limit;
        }

        /** Begins work that a change must not lose. */
        public void beginWork() {}

        /** Returns the limit that is in effect, and throws if the bean has come to harm. */
        public int inEffect() throws Exception {
            return limit;
        }
    }

    static class Client implements AutoCloseable {
        private final int limit;
        private volatile boolean closed;

        Client(int limit) {
            this.limit = limit;
        }

        int call() {
            Assert.state(!closed, "the client is closed");
            return limit;
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    /** What lies outside the beans of one application. */
    static final class Outside {
        static final Map<Object, ExecutorService> POOLS = new ConcurrentHashMap<>();
        static final Map<Object, ExecutorService> BORROWED = new ConcurrentHashMap<>();
        static final Set<Object> RUNNING = ConcurrentHashMap.newKeySet();
        static final List<String> SENT = new CopyOnWriteArrayList<>();
        static final AtomicReference<IntSupplier> BORROWER = new AtomicReference<>();

        private Outside() {}

        /** Returns an executor that nothing may shut down while the application runs. */
        static ExecutorService pool(Object name) {
            return POOLS.computeIfAbsent(name, any -> Executors.newSingleThreadExecutor());
        }

        /** Returns an executor that others go on using after the application has stopped. */
        static ExecutorService borrow(Object name) {
            return BORROWED.computeIfAbsent(name, any -> Executors.newSingleThreadExecutor());
        }

        static void shutDown() {
            POOLS.values().forEach(ExecutorService::shutdownNow);
        }

        static void assertOneRuns() {
            Assert.state(RUNNING.size() == 1, () -> RUNNING.size() + " are running");
        }

        static void reset() {
            shutDown();
            POOLS.clear();
            BORROWED.values().forEach(ExecutorService::shutdownNow);
            BORROWED.clear();
            RUNNING.stream().filter(Thread.class::isInstance).forEach(each -> ((Thread) each).interrupt());
            RUNNING.clear();
            SENT.clear();
        }
    }

    /** The beans that those of the table can ask for. */
    static class Neighbours {
        @Bean
        ScheduledThreadPoolExecutor scheduler() {
            ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1);
            scheduler.setRemoveOnCancelPolicy(true);
            return scheduler;
        }

        @Bean
        Owner owner() {
            return new Owner();
        }
    }

    static class Owner {
        final ExecutorService pool = Outside.pool("owner");

        void release() {
            pool.shutdown();
        }

        void subscribe(Object listener) {
            Outside.RUNNING.add(listener);
        }

        void unsubscribe(Object listener) {
            Outside.RUNNING.remove(listener);
        }

        void note(String event) {
            Outside.SENT.add(event);
        }
    }

    // Beans without a resource.

    static class DerivesAValue extends Plain {
        private volatile @Nullable Integer derived;

        @PostConstruct
        void open() {
            derived = limit;
        }

        @PreDestroy
        void end() {
            derived = null;
        }

        @Override
        public int inEffect() {
            return Objects.requireNonNull(derived);
        }
    }

    static class RefillsAList extends Plain {
        private final List<Integer> limits = new CopyOnWriteArrayList<>();

        @PostConstruct
        void open() {
            limits.add(limit);
        }

        @PreDestroy
        void end() {
            limits.clear();
        }

        @Override
        public int inEffect() {
            Assert.state(limits.size() == 1, "the list has grown");
            return limits.get(0);
        }
    }

    static class LogsItsEnd extends Plain {
        private static final Logger log = LoggerFactory.getLogger(LogsItsEnd.class);

        @PreDestroy
        void end() {
            log.debug("ending with the limit {}", limit);
        }
    }

    static class ClearsItsCache extends Plain {
        private final RestClient partner = RestClient.create();
        private final Map<String, Integer> cache = new ConcurrentHashMap<>();

        @PreDestroy
        void end() {
            cache.clear();
        }

        @Override
        public int inEffect() {
            return cache.computeIfAbsent("limit", any -> limit);
        }
    }

    static class SavesAtItsEnd extends Plain {
        @PreDestroy
        void end() throws IOException {
            try (Writer file = new StringWriter()) {
                file.write(limit);
            }
        }
    }

    static class ReportsItsEnd extends Plain {
        @Autowired
        Owner audit;

        @PreDestroy
        void end() {
            audit.note("stopped");
        }
    }

    static class ReportsItsEndAfterACheck extends Checked {
        @Autowired
        Owner audit;

        @PreDestroy
        void end() {
            audit.note("stopped");
        }
    }

    static class SubscribesWhenReady extends Plain {
        @Autowired
        Owner bus;

        @EventListener(ApplicationReadyEvent.class)
        void open() {
            bus.subscribe(this);
        }

        @PreDestroy
        void end() {
            bus.unsubscribe(this);
        }

        @Override
        public int inEffect() {
            Outside.assertOneRuns();
            return limit;
        }
    }

    /** It has no destroy callback, and its copy subscribes too. */
    static class SubscribesInItsConstructor extends Plain implements AutoCloseable {
        private final Owner bus;

        SubscribesInItsConstructor(Owner bus) {
            this.bus = bus;
            bus.subscribe(this);
        }

        @Override
        public void close() {
            bus.unsubscribe(this);
        }

        @Override
        public int inEffect() {
            Outside.assertOneRuns();
            return limit;
        }
    }

    static class ReschedulesAJob extends Plain {
        @Autowired
        ScheduledThreadPoolExecutor scheduler;

        private Future<?> job;
        private volatile int period;

        @PostConstruct
        void open() {
            period = limit;
            job = scheduler.scheduleAtFixedRate(() -> {}, period, period, TimeUnit.HOURS);
        }

        @PreDestroy
        void end() {
            job.cancel(false);
        }

        @Override
        public int inEffect() {
            Assert.state(scheduler.getQueue().size() == 1, "there is not one job");
            return period;
        }
    }

    // Beans whose callbacks close a client and build a new one.

    abstract static class WithClient extends Plain {
        volatile Client client;

        @Override
        public int inEffect() {
            return client.call();
        }
    }

    static class RebuildsItsClient extends WithClient {
        @PostConstruct
        void open() {
            client = new Client(limit);
            client.call();
        }

        @PreDestroy
        void end() {
            client.close();
        }
    }

    static class IsCloseableItself extends RebuildsItsClient implements AutoCloseable {
        @Override
        public void close() {
            end();
        }
    }

    static class ClosesBeforeItBuilds extends WithClient {
        @PostConstruct
        void open() {
            end();
            client = new Client(limit);
        }

        @PreDestroy
        void end() {
            if (client != null) {
                client.close();
            }
        }
    }

    static class RebuildsInAReference extends Plain {
        private final AtomicReference<Client> client = new AtomicReference<>();

        @PostConstruct
        void open() {
            client.set(new Client(limit));
        }

        @PreDestroy
        void end() {
            Objects.requireNonNull(client.get()).close();
        }

        @Override
        public int inEffect() {
            return Objects.requireNonNull(client.get()).call();
        }
    }

    static class RebuildsAStaticClient extends Plain {
        private static volatile Client client;

        @PostConstruct
        void open() {
            client = new Client(limit);
        }

        @PreDestroy
        void end() {
            client.close();
        }

        @Override
        public int inEffect() {
            return client.call();
        }
    }

    static class ForgetsItsClient extends Plain {
        private volatile @Nullable Client client;

        @PostConstruct
        void open() {
            client = new Client(limit);
        }

        @PreDestroy
        void end() {
            client = null;
        }

        @Override
        public int inEffect() {
            return Objects.requireNonNull(client).call();
        }
    }

    static class ListsItsClients extends Plain {
        private final List<Client> clients = new CopyOnWriteArrayList<>();

        @PostConstruct
        void open() {
            clients.add(new Client(limit));
        }

        @PreDestroy
        void end() {
            clients.forEach(Client::close);
            clients.clear();
        }

        @Override
        public int inEffect() {
            Assert.state(clients.size() == 1, "the list has grown");
            return clients.get(0).call();
        }
    }

    static class FlushesItsQueue extends WithClient {
        private volatile BlockingQueue<String> queue;
        private int accepted;

        @PostConstruct
        void open() {
            queue = new ArrayBlockingQueue<>(100 * limit);
            client = new Client(limit);
        }

        @PreDestroy
        void end() {
            queue.drainTo(Outside.SENT);
            client.close();
        }

        @Override
        public void beginWork() {
            queue.add("event " + accepted++);
        }

        @Override
        public int inEffect() {
            Assert.state(Outside.SENT.size() + queue.size() == accepted, "events are lost");
            return super.inEffect();
        }
    }

    static class Sender implements AutoCloseable {
        private final Client connection = new Client(0);

        void send(String event) {
            Outside.SENT.add(event + connection.call());
        }

        @Override
        public void close() {
            connection.close();
        }
    }

    static class FlushesThroughAnotherBean extends RebuildsItsClient {
        @Autowired
        Sender sender;

        @Bean
        static Sender sender() {
            return new Sender();
        }

        @Override
        void end() {
            sender.send("the last event");
            super.end();
        }
    }

    /** It works from its start until it is closed. */
    static class Poller extends Client {
        Poller(int limit) {
            super(limit);
            Outside.RUNNING.add(this);
        }

        @Override
        public void close() {
            Outside.RUNNING.remove(this);
            super.close();
        }
    }

    static class StartsAPoller extends WithClient {
        @PostConstruct
        void open() {
            client = new Poller(limit);
        }

        @PreDestroy
        void end() {
            client.close();
        }

        @Override
        public int inEffect() {
            Outside.assertOneRuns();
            return super.inEffect();
        }
    }

    static class Feed {
        void start() {
            Outside.RUNNING.add(this);
        }

        void stop() {
            Outside.RUNNING.remove(this);
        }
    }

    static class SubscribesBesideItsClient extends RebuildsItsClient {
        private Feed feed;

        @Override
        void open() {
            super.open();
            feed = new Feed();
            feed.start();
        }

        @Override
        void end() {
            feed.stop();
            super.end();
        }

        @Override
        public int inEffect() {
            Outside.assertOneRuns();
            return super.inEffect();
        }
    }

    static class ReopensALockedFile extends RebuildsItsClient {
        private final Semaphore lock = new Semaphore(1);

        @Override
        void open() {
            Assert.state(lock.tryAcquire(), "the file is locked");
            super.open();
        }

        @Override
        void end() {
            super.end();
            lock.release();
        }
    }

    /** It has a client only above the limit of the start. */
    static class SwitchesItsClientOn extends Plain {
        private volatile @Nullable Client client;

        @PostConstruct
        void open() {
            if (limit > 2) {
                client = new Client(limit);
            }
        }

        @PreDestroy
        void end() {
            if (client != null) {
                client.close();
            }
            client = null;
        }

        @Override
        public int inEffect() {
            return client != null ? client.call() : Math.min(limit, 2);
        }
    }

    static class BuildsOnFirstUse extends Plain {
        private @Nullable Client client;

        synchronized Client client() {
            if (client == null) {
                client = new Client(limit);
            }
            return client;
        }

        @PreDestroy
        synchronized void end() {
            if (client != null) {
                client.close();
            }
            client = null;
        }

        @Override
        public int inEffect() {
            return client().call();
        }
    }

    // Beans whose destroy callback closes a client that nothing would build again.

    static class KeepsItsClosedClient extends WithClient {
        @PreDestroy
        void end() {
            client.close();
        }

        @Override
        public int inEffect() {
            if (client == null) {
                client = new Client(limit);
            }
            return client.call();
        }
    }

    static class KeepsAMapOfClosedClients extends Plain {
        private final Map<String, Client> clients = new ConcurrentHashMap<>();

        @PreDestroy
        void end() {
            clients.values().forEach(Client::close);
        }

        @Override
        public int inEffect() {
            return clients.computeIfAbsent("orders", any -> new Client(limit)).call();
        }
    }

    static class BuildsWhenReady extends Plain {
        private volatile @Nullable Client client;

        @PostConstruct
        void check() {
            Assert.isTrue(limit > 0, "the limit is not positive");
        }

        @EventListener(ApplicationReadyEvent.class)
        void open() {
            client = new Client(limit);
        }

        @PreDestroy
        void end() {
            Objects.requireNonNull(client).close();
            client = null;
        }

        @Override
        public int inEffect() {
            return Objects.requireNonNull(client).call();
        }
    }

    static class BuildsUnlessItHasOne extends WithClient {
        @PostConstruct
        void open() {
            if (client == null) {
                client = new Client(limit);
            }
        }

        @PreDestroy
        void end() {
            client.close();
        }
    }

    static class BuildsOnceInAReference extends Plain {
        private final AtomicReference<Client> client = new AtomicReference<>();

        @PostConstruct
        void open() {
            client.compareAndSet(null, new Client(limit));
        }

        @PreDestroy
        void end() {
            Objects.requireNonNull(client.get()).close();
        }

        @Override
        public int inEffect() {
            return Objects.requireNonNull(client.get()).call();
        }
    }

    static class BuildsOnceByAFlag extends RebuildsItsClient {
        private final AtomicBoolean started = new AtomicBoolean();

        @Override
        void open() {
            if (started.compareAndSet(false, true)) {
                super.open();
            }
        }
    }

    static class RefusesASecondStart extends RebuildsItsClient {
        private boolean started;

        @Override
        void open() {
            Assert.state(!started, "already started");
            started = true;
            super.open();
        }
    }

    static class StaysStopped extends RebuildsItsClient {
        private volatile boolean stopped;

        @Override
        void end() {
            stopped = true;
            super.end();
        }

        @Override
        public int inEffect() {
            Assert.state(!stopped, "the bean is stopped");
            return super.inEffect();
        }
    }

    // Beans whose client another bean has taken.

    abstract static class Lends extends RebuildsItsClient {
        static IntSupplier noted(IntSupplier borrower) {
            Outside.BORROWER.set(borrower);
            return borrower;
        }

        @Override
        public int inEffect() {
            return Objects.requireNonNull(Outside.BORROWER.get()).getAsInt();
        }
    }

    static class LendsItsClient extends Lends {
        @Bean
        static IntSupplier borrower(Lends lender) {
            return noted(lender.client::call);
        }
    }

    static class OffersItsClientAsABean extends Lends {
        @Bean
        Client client() {
            var unused = noted(client::call);
            return client;
        }
    }

    record Facade(Lends lender) {}

    static class LendsThroughAFacadeAndAProxy extends Lends {
        @Bean
        static Facade facade(Lends lender) {
            return new Facade(lender);
        }

        /** Like the clients that libraries make of an interface. */
        @Bean
        static IntSupplier borrower(Facade facade) {
            IntSupplier target = facade.lender().client::call;
            return noted((IntSupplier) Proxy.newProxyInstance(
                    Facade.class.getClassLoader(),
                    new Class<?>[] {IntSupplier.class},
                    (proxy, method, arguments) -> method.invoke(target, arguments)));
        }
    }

    // Beans whose destroy callback shuts down a pool that their init callback has not built.

    abstract static class Checked extends Plain {
        @PostConstruct
        void check() {
            Assert.isTrue(limit > 0, "the limit is not positive");
        }
    }

    static class PoolInAFinalField extends Checked {
        private final ExecutorService pool = Outside.pool(this);

        @PreDestroy
        void end() {
            pool.shutdown();
        }
    }

    static class PoolInAStaticField extends Checked {
        private static final ExecutorService POOL = Outside.pool("static");

        @PreDestroy
        void end() {
            POOL.shutdown();
        }
    }

    static class PoolInAnArray extends Checked {
        private final ExecutorService[] pools = {Outside.pool(this)};

        @PreDestroy
        void end() {
            pools[0].shutdown();
        }
    }

    static class PoolInAHelper extends Checked {
        private final Owner helper = new Owner();

        @PreDestroy
        void end() {
            helper.release();
        }
    }

    static class PoolFarAway extends Checked {
        private final Map<String, List<List<List<Runnable>>>> endings =
                Map.of("pools", List.of(List.of(List.of(Outside.pool(this)::shutdown))));

        @PreDestroy
        void end() {
            endings.values().forEach(each -> each.get(0).get(0).get(0).run());
        }
    }

    static class PoolThatIsInjected extends Checked {
        @Autowired
        ScheduledThreadPoolExecutor pool;

        @PreDestroy
        void end() {
            pool.shutdown();
        }

        @Override
        public int inEffect() {
            Assert.state(!pool.isShutdown(), "the pool is shut down");
            return limit;
        }
    }

    static class PoolInAnotherClass extends Plain {
        @PreDestroy
        void end() {
            Outside.shutDown();
        }
    }

    static class PoolInAnotherBean extends Plain {
        @Autowired
        Owner owner;

        @PreDestroy
        void end() {
            owner.release();
        }
    }

    static class PoolInAnotherBeanAfterACheck extends Checked {
        @Autowired
        Owner owner;

        @PreDestroy
        void end() {
            owner.release();
        }
    }

    static class PoolOfABeanThatItsCopyShares extends Plain implements AutoCloseable {
        @Autowired
        Owner owner;

        @Override
        public void close() {
            owner.release();
        }
    }

    /** It has no destroy callback, but closing its copy would do the harm. */
    static class PoolThatItsCopyShares extends Plain implements AutoCloseable {
        private static final ExecutorService POOL = Outside.pool("copy");

        @Override
        public void close() {
            POOL.shutdown();
        }
    }

    // Beans that build or borrow an executor or a pool of connections.

    static class BorrowsAnExecutorAtFirst extends Plain {
        private volatile ExecutorService pool;
        private volatile int threads;

        @PostConstruct
        void open() {
            threads = limit;
            pool = threads == 2 ? Outside.borrow("shared") : Executors.newFixedThreadPool(threads);
        }

        @PreDestroy
        void end() {
            if (threads != 2) {
                pool.shutdown();
            }
        }

        @Override
        public int inEffect() throws Exception {
            return pool.submit(() -> threads).get();
        }
    }

    static class BorrowsBesideItsClient extends RebuildsItsClient {
        private ExecutorService borrowed;

        @Override
        void open() {
            super.open();
            borrowed = Outside.borrow(limit);
        }
    }

    /** Its work is a task that runs during the change, and one that is queued. */
    abstract static class WithTasks extends Plain {
        private final List<Future<?>> tasks = new CopyOnWriteArrayList<>();
        private volatile CompletableFuture<Boolean> input = new CompletableFuture<>();
        volatile int threads;

        abstract ExecutorService pool();

        @Override
        public void beginWork() {
            CompletableFuture<Boolean> awaited = new CompletableFuture<>();
            input = awaited;
            for (int count = 0; count <= threads; count++) {
                tasks.add(pool().submit(() -> awaited.get()));
            }
        }

        @Override
        public int inEffect() throws Exception {
            input.complete(true);
            for (Future<?> task : tasks) {
                task.get();
            }
            tasks.clear();
            return pool().submit(() -> threads).get();
        }
    }

    static class ShutsItsExecutorDown extends WithTasks {
        volatile ExecutorService pool;

        @PostConstruct
        void open() {
            threads = limit;
            pool = Executors.newFixedThreadPool(threads);
        }

        @PreDestroy
        void end() {
            pool.shutdown();
        }

        @Override
        ExecutorService pool() {
            return pool;
        }
    }

    static class DropsTheTasksOfItsExecutor extends ShutsItsExecutorDown {
        @Override
        void end() {
            pool.shutdownNow().forEach(task -> ((Future<?>) task).cancel(false));
        }
    }

    static class DropsItsTasksAndThenWaits extends ShutsItsExecutorDown {
        @Override
        void end() {
            pool.shutdownNow().forEach(task -> ((Future<?>) task).cancel(false));
            try {
                Assert.state(pool.awaitTermination(1, TimeUnit.MINUTES), "a task still runs");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    static class DropsTheTasksOfASpringExecutor extends WithTasks {
        volatile ThreadPoolTaskExecutor pool;

        @PostConstruct
        void open() {
            threads = limit;
            pool = new ThreadPoolTaskExecutor();
            pool.setCorePoolSize(threads);
            pool.initialize();
        }

        @PreDestroy
        void end() {
            pool.shutdown();
        }

        @Override
        ExecutorService pool() {
            return pool.getThreadPoolExecutor();
        }
    }

    static class LetsASpringExecutorFinish extends DropsTheTasksOfASpringExecutor {
        @Override
        void open() {
            super.open();
            pool.setWaitForTasksToCompleteOnShutdown(true);
        }
    }

    /** Its thread looks at the flag only after a round, which outlasts a change. */
    static class StopsItsThreadByAFlag extends Plain {
        private volatile boolean running;
        private volatile int batch;
        volatile Thread worker;

        @PostConstruct
        void open() {
            batch = limit;
            running = true;
            worker = new Thread(() -> {
                while (running && !Thread.currentThread().isInterrupted()) {
                    LockSupport.park();
                }
            });
            worker.setDaemon(true);
            Outside.RUNNING.add(worker);
            worker.start();
        }

        @PreDestroy
        void end() throws InterruptedException {
            running = false;
        }

        @Override
        public int inEffect() {
            Outside.RUNNING.removeIf(each -> !((Thread) each).isAlive());
            Outside.assertOneRuns();
            return batch;
        }
    }

    static class JoinsItsThread extends StopsItsThreadByAFlag {
        @Override
        void end() throws InterruptedException {
            super.end();
            worker.interrupt();
            worker.join();
        }
    }

    /** Nothing but its job is lost with its scheduler. */
    static class InterruptsItsScheduler extends Plain {
        private volatile ScheduledThreadPoolExecutor scheduler;

        @PostConstruct
        void open() {
            scheduler = new ScheduledThreadPoolExecutor(limit);
            var unused = scheduler.scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.HOURS);
        }

        @PreDestroy
        void end() {
            scheduler.shutdownNow();
        }

        @Override
        public int inEffect() {
            Assert.state(scheduler.getQueue().size() == 1, "there is not one job");
            return scheduler.getCorePoolSize();
        }
    }

    /** Like Hikari, it aborts the connections that are in use when it is closed. */
    static class ConnectionPool extends Client {
        private final List<StringReader> lent = new CopyOnWriteArrayList<>();

        ConnectionPool(int limit) {
            super(limit);
        }

        public Reader getConnection() {
            StringReader connection = new StringReader("row");
            lent.add(connection);
            return connection;
        }

        @Override
        public void close() {
            lent.forEach(StringReader::close);
            super.close();
        }
    }

    static class RebuildsItsConnectionPool extends Plain {
        private volatile ConnectionPool pool;

        @PostConstruct
        void open() {
            pool = new ConnectionPool(limit);
        }

        @PreDestroy
        void end() {
            pool.close();
        }

        @Override
        public void beginWork() {
            Outside.RUNNING.add(pool.getConnection());
        }

        @Override
        public int inEffect() throws IOException {
            for (Object connection : Outside.RUNNING) {
                Assert.state(((Reader) connection).ready(), "the connection is not ready");
            }
            return pool.call();
        }
    }

    /** Like the pool of Jedis, it leaves alone what it has lent. */
    static class ClientPool extends Client {
        ClientPool(int limit) {
            super(limit);
        }

        public Client getResource() {
            return new Client(call());
        }
    }

    static class RebuildsItsPoolOfClients extends WithClient {
        @PostConstruct
        void open() {
            client = new ClientPool(limit);
        }

        @PreDestroy
        void end() {
            client.close();
        }
    }

    // Scoped beans, whose old instance is destroyed.

    @RefreshScope
    static class ScopedJobWithAGetter extends Plain {
        @PostConstruct
        void open() {
            Outside.RUNNING.add(this);
        }

        @PreDestroy
        void end() {
            Outside.RUNNING.remove(this);
        }

        public String getResource() {
            return "orders";
        }

        @Override
        public int inEffect() {
            Outside.assertOneRuns();
            return limit;
        }
    }

    @RefreshScope
    static class ScopedConnectionPool extends RebuildsItsConnectionPool {
        public Reader getConnection() {
            return super.pool.getConnection();
        }
    }

    /** Only its definition says how it is destroyed. */
    static class ScopedPoolWithADestroyMethod {
        static class Pool extends Plain {
            private final ConnectionPool pool = new ConnectionPool(0);

            public Reader getConnection() {
                return pool.getConnection();
            }

            public void dispose() {
                pool.close();
            }

            @Override
            public void beginWork() {
                Outside.RUNNING.add(getConnection());
            }

            @Override
            public int inEffect() throws IOException {
                for (Object connection : Outside.RUNNING) {
                    Assert.state(((Reader) connection).ready(), "the connection is not ready");
                }
                return limit;
            }
        }

        @Bean(destroyMethod = "dispose")
        @RefreshScope
        Pool pool() {
            return new Pool();
        }
    }
}
