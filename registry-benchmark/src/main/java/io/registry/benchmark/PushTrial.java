package io.registry.benchmark;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** How long a lone change takes to reach the last subscriber. Rounds add and remove an instance in turn. */
final class PushTrial implements Trial {

    /** Lets a server's batching window pass, so that each change finds it quiet. */
    static final int PAUSE_MILLIS = 150;

    private final Target target;
    private final int size;
    private final String service;
    private final Clients clients;
    private final List<Subscription> subscriptions;
    private final Latencies latencies = new Latencies();
    private List<Connection> publishers = List.of();
    private boolean probeListed;

    /** @param size the number of instances, and of subscribers */
    PushTrial(Target target, int size) {
        this.target = target;
        this.size = size;
        this.service = target.prefix() + "p" + size;
        this.clients = new Clients(target, "naming");
        this.subscriptions = Stream.generate(Subscription::new).limit(size).toList();
    }

    @Override
    public void prepare() throws InterruptedException {
        // The probe has a connection of its own, since it would replace a batch. The first is on the first member.
        publishers = clients.connect(2);
        clients.await(publishers.get(1).call(Requests.registerBatch(service, size)));
        clients.run(size, Clients.IN_FLIGHT, i -> {
            Subscription subscription = subscriptions.get(i);
            return clients.connect(
                            target.server().otherThanFirst(i), push -> subscription.accept(InstanceList.scan(push)))
                    .thenCompose(connection -> connection.call(Requests.subscribe(service)))
                    .thenAccept(response -> subscription.accept(InstanceList.scan(response)));
        });
        untilAllAreRight();
    }

    @Override
    public void round(boolean measured) throws InterruptedException {
        Thread.sleep(PAUSE_MILLIS);
        probeListed = !probeListed;
        AtomicLong slowest = new AtomicLong();
        Change change =
                new Change(InstanceList.FIRST_PROBE, probeListed, nanos -> slowest.accumulateAndGet(nanos, Math::max));
        subscriptions.forEach(subscription -> subscription.await(change));
        clients.await(change.send(publishers.get(0), service));
        untilAllAreRight();
        if (measured) {
            latencies.record(slowest.get());
        }
    }

    @Override
    public void finish() {
        latencies.report(target, "Push of " + size + " instances to " + size + " subscribers");
    }

    @Override
    public void cleanUp() {
        clients.close();
    }

    private void untilAllAreRight() throws InterruptedException {
        Fingerprint others = Fingerprint.ofRange(0, size);
        Fingerprint expected = probeListed ? others.with(InstanceList.FIRST_PROBE) : others;
        clients.until(() -> subscriptions.stream()
                .map(subscription -> subscription.problem(service, expected))
                .flatMap(Optional::stream)
                .findFirst());
    }
}
