package io.registry.benchmark;

import io.registry.proto.envelope.Envelope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Applications that each connect, subscribe to some services one after the other, and then register.
 *
 * <p><b>Threading</b>: any thread starts applications and announces changes.
 */
final class Estate implements AutoCloseable {

    /**
     * @param follows subscriptions of each application
     * @param instances registrations of each application, each in another service
     * @param nearby whether the applications lie in three zones, and are shown only their own unless that is empty
     */
    record Shape(int apps, int services, int follows, int instances, boolean nearby) {

        static final int ZONES = 3;

        /** The applications of a service take the zones in turn. */
        int zone(int app) {
            return app * instances / services % ZONES;
        }

        int service(int app, int registration) {
            return (app * instances + registration) % services;
        }

        /** The generations of an application take two sets of addresses in turn. */
        int instance(int app, int generation, int registration) {
            return (generation % 2 * apps + app) * instances + registration;
        }
    }

    private static final Needle NAME = new Needle("\"name\":\"");

    private final String prefix;
    private final Shape shape;
    private final Clients clients;
    private final List<String> names;
    private final AtomicReferenceArray<Application> running;
    private final LongAdder pushes = new LongAdder();
    private final LongAdder pushedBytes = new LongAdder();
    private final AtomicIntegerArray starts;
    private final List<Worker> workers = new ArrayList<>();
    private Fingerprint[] expected = {};
    private List<Fingerprint[]> expectedInZone = List.of();
    private int members = 1;

    Estate(String prefix, Shape shape, Clients clients) {
        this.prefix = prefix;
        this.shape = shape;
        this.clients = clients;
        this.names =
                IntStream.range(0, shape.services()).mapToObj(i -> prefix + i).toList();
        this.running = new AtomicReferenceArray<>(shape.apps());
        this.starts = new AtomicIntegerArray(shape.apps());
    }

    /** Shares the applications among this and further processes. None may have started. */
    void spreadOver(int processes, Target target) {
        members = target.server().members().size();
        for (int i = 1; i < processes; i++) {
            workers.add(new Worker(target.timeout()));
        }
        workers.forEach(worker -> worker.prepare(target.server(), prefix, shape));
    }

    /** Gives each process clients of every member. */
    private Optional<Worker> workerOf(int app) {
        int process = app / members % (workers.size() + 1);
        return process == 0 ? Optional.empty() : Optional.of(workers.get(process - 1));
    }

    String name(int service) {
        return names.get(service);
    }

    /** Starts an application. If it was running, the new one has new addresses, and the old one then stops. */
    CompletableFuture<?> start(int app) {
        int generation = starts.getAndIncrement(app);
        Optional<Worker> worker = workerOf(app);
        if (worker.isPresent()) {
            return worker.get().start(app);
        }
        Application old = running.get(app);
        Application started = new Application(app, generation);
        running.set(app, started);
        CompletableFuture<?> registered = started.start();
        return old == null ? registered : registered.thenCompose(done -> old.connection.thenAccept(Connection::close));
    }

    /** Deregisters the instances of an application that has started. */
    CompletableFuture<?> deregister(int app) {
        Optional<Worker> worker = workerOf(app);
        return worker.isPresent()
                ? worker.get().deregister(app)
                : running.get(app).deregister();
    }

    /** Lets the present subscribers of a service in this process time a change that is about to be sent. */
    void announce(int service, Change change) {
        for (int app = 0; app < shape.apps(); app++) {
            Application application = running.get(app);
            Subscription subscription = application == null ? null : application.subscriptions.get(service);
            if (subscription != null) {
                subscription.await(change);
            }
        }
    }

    /** Returns the instances of each service, once all applications have started. */
    Fingerprint[] registered() {
        return registered(app -> true);
    }

    private Fingerprint[] registered(IntPredicate apps) {
        Fingerprint[] lists = new Fingerprint[shape.services()];
        Arrays.fill(lists, Fingerprint.EMPTY);
        for (int app = 0; app < shape.apps(); app++) {
            for (int i = 0; i < shape.instances() && apps.test(app); i++) {
                int service = shape.service(app, i);
                lists[service] = lists[service].with(shape.instance(app, starts.get(app) - 1, i));
            }
        }
        return lists;
    }

    void expect(Fingerprint[] lists) {
        expected = lists;
        expectedInZone = IntStream.range(0, shape.nearby() ? Shape.ZONES : 0)
                .mapToObj(zone -> registered(app -> shape.zone(app) == zone))
                .toList();
        workers.forEach(worker -> worker.expect(lists));
    }

    /** Returns the first list of a subscriber that is not as expected. Throws if any process has lost a connection. */
    Optional<String> problem() {
        clients.throwIfFailed();
        for (int app = 0; app < shape.apps(); app++) {
            Application application = running.get(app);
            if (application == null) {
                continue;
            }
            for (var each : application.subscriptions.entrySet()) {
                Optional<String> problem = each.getValue().problem(name(each.getKey()), expected(app, each.getKey()));
                if (problem.isPresent()) {
                    return problem;
                }
            }
        }
        return workers.stream().flatMap(worker -> worker.problem().stream()).findFirst();
    }

    private Fingerprint expected(int app, int service) {
        Fingerprint own = shape.nearby() ? expectedInZone.get(shape.zone(app))[service] : Fingerprint.EMPTY;
        return own.equals(Fingerprint.EMPTY) ? expected[service] : own;
    }

    Traffic traffic() {
        Traffic own = new Traffic(
                pushes.sum(),
                pushedBytes.sum(),
                clients.wire().toClients(),
                clients.wire().fromClients());
        return workers.stream().map(Worker::traffic).reduce(own, Traffic::plus);
    }

    @Override
    public void close() {
        workers.forEach(Worker::close);
    }

    private final class Application {

        private final int app;
        private final int generation;
        private final Map<Integer, Subscription> subscriptions = new LinkedHashMap<>();
        private final CompletableFuture<Connection> connection = new CompletableFuture<>();

        Application(int app, int generation) {
            this.app = app;
            this.generation = generation;
            SplittableRandom random = new SplittableRandom(app);
            while (subscriptions.size() < shape.follows()) {
                // The square makes services with low numbers popular.
                double x = random.nextDouble();
                subscriptions.putIfAbsent((int) (x * x * shape.services()), new Subscription());
            }
        }

        CompletableFuture<?> start() {
            String zone = shape.nearby() ? "z" + shape.zone(app) : Requests.ZONE;
            return clients.connectApplication(app, "naming", shape.nearby() ? zone : "", this::onPush)
                    .thenCompose(opened -> {
                        connection.complete(opened);
                        CompletableFuture<?> steps = connection;
                        for (var each : subscriptions.entrySet()) {
                            steps = steps.thenCompose(done -> opened.call(Requests.subscribe(name(each.getKey()))))
                                    .thenAccept(response -> each.getValue().accept(InstanceList.scan(response)));
                        }
                        for (int i = 0; i < shape.instances(); i++) {
                            var request = Requests.register(name(service(i)), instance(i), zone);
                            steps = steps.thenCompose(done -> opened.call(request));
                        }
                        return steps;
                    });
        }

        CompletableFuture<?> deregister() {
            return connection.thenCompose(opened -> {
                CompletableFuture<?> steps = connection;
                for (int i = 0; i < shape.instances(); i++) {
                    var request = Requests.deregister(name(service(i)), instance(i));
                    steps = steps.thenCompose(done -> opened.call(request));
                }
                return steps;
            });
        }

        int service(int registration) {
            return shape.service(app, registration);
        }

        int instance(int registration) {
            return shape.instance(app, generation, registration);
        }

        private void onPush(Envelope push) {
            pushes.increment();
            pushedBytes.add(push.length());
            String name = NAME.stringIn(push);
            int at = name.indexOf(prefix);
            Subscription subscription =
                    at < 0 ? null : subscriptions.get(Integer.parseInt(name, at + prefix.length(), name.length(), 10));
            if (subscription == null) {
                throw new BenchmarkException("a client got a push for " + name + " without subscribing to it");
            }
            subscription.accept(InstanceList.scan(push));
        }
    }
}
