package io.registry.spring.estate;

import io.registry.api.error.RegistryException;
import io.registry.testing.Soak;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntPredicate;

/**
 * Applications of both kinds, over both transports, each with an instance of its own service or of a shared one. They
 * keep choosing an instance to call and always find one; soon after each fault they know exactly the live instances.
 *
 * <p><b>Threading</b>: one thread, beside that of the calls.
 */
final class Estate implements AutoCloseable {

    /** How long after its return the registry's clients may take until they know all. */
    private static final Duration SETTLED_MAX = Duration.ofSeconds(30);

    /**
     * The same if an instance left while the registry was away: the registry waits a minute for all instances that it
     * remembers.
     */
    private static final Duration UNHEARD_MAX = Duration.ofSeconds(90);

    /** Then it is a failure, and the next fault waits until they do. */
    private static final Duration SETTLED_LATE = Duration.ofMinutes(3);

    private static final Duration BETWEEN_CALLS = Duration.ofMillis(10);
    private static final int CALLED_SERVICES = 4;
    private static final int MAX_FAILURES_REPORTED = 1000;

    /**
     * An application and what it is for.
     *
     * @param name tells its kind, too
     * @param calls the services that it calls
     */
    private record Member(int number, String name, Place place, Set<String> calls, Application application) {}

    private final Random random;
    private final FaultyRegistry registry = new FaultyRegistry();
    private final ReentrantLock lock = new ReentrantLock();
    private final List<Member> members = new ArrayList<>();
    private final List<String> services = new ArrayList<>();
    private final Map<String, String> failures = new ConcurrentSkipListMap<>();
    private final Thread caller = new Thread(this::call, "caller");
    private volatile String now = "at the beginning";
    private volatile boolean over;
    private int ports = 1000;

    /**
     * Starts everything, and waits until each application knows all that it calls.
     *
     * @param ofEachKind how many with the starter, and with the client alone
     */
    Estate(int ofEachKind, long seed) {
        random = new Random(seed);
        int all = 2 * ofEachKind;
        int shared = Math.max(1, all / 8);
        List<String> ofMembers = new ArrayList<>();
        for (int i = 0; i < all; i++) {
            ofMembers.add(i % 3 == 0 ? "own-" + i : "shared-" + i % shared);
        }
        services.addAll(new TreeSet<>(ofMembers));
        for (int i = 0; i < all; i++) {
            members.add(start(i, ofMembers.get(i)));
        }
        // When all are there: over HTTP, who is missing at first is missing for 10 s.
        members.forEach(this::follow);
        awaitSettled();
        caller.start();
    }

    /** Injects each kind of fault, then random ones until the time has passed, as applications come and go. */
    void suffer(Duration time) {
        List<Fault> faults = List.of(Fault.values());
        IntPredicate goesOn = Soak.rounds(faults.size(), time);
        for (int round = 0; goesOn.test(round); round++) {
            Fault fault = faults.get(round < faults.size() ? round : random.nextInt(faults.size()));
            Duration lasts = Duration.ofMillis(500 + random.nextInt(fault == Fault.STOPPED ? 25_000 : 8_000));
            Member leaving = oneOfSeveral();
            if (random.nextInt(4) == 0) {
                remove(leaving);
                now = fault + " for " + lasts.toMillis() + " ms while " + leaving.name() + " leaves";
                registry.suffer(fault, lasts, () -> leaving.application().close());
                awaitKnown(members, fault == Fault.KILLED ? UNHEARD_MAX : SETTLED_MAX);
            } else {
                suffer(fault, lasts);
                now = leaving.name() + " leaves after " + fault;
                stop(leaving);
            }
            startSuccessor(leaving);
        }
    }

    /** Has the registry suffer once, and waits until all is well again. */
    void suffer(Fault fault, Duration time) {
        now = fault + " for " + time.toMillis() + " ms";
        registry.suffer(fault, time, () -> {});
        awaitSettled();
    }

    /** Replaces one application while the registry is well. */
    void redeployOne() {
        Member leaving = oneOfSeveral();
        now = leaving.name() + " is redeployed";
        stop(leaving);
        startSuccessor(leaving);
    }

    FaultyRegistry registry() {
        return registry;
    }

    /** Returns what applications should not have seen. */
    List<String> failures() {
        return List.copyOf(failures.values());
    }

    @Override
    public void close() {
        over = true;
        lock.lock();
        try {
            members.forEach(member -> member.application().close());
            members.clear();
        } finally {
            lock.unlock();
        }
        registry.close();
    }

    private void stop(Member leaving) {
        remove(leaving);
        leaving.application().close();
        awaitSettled();
    }

    private void startSuccessor(Member leaving) {
        Member coming = start(leaving.number(), leaving.place().service());
        follow(coming);
        // Before it calls anybody, as an application that has just started.
        awaitKnown(List.of(coming), SETTLED_MAX);
        add(coming);
        awaitSettled();
    }

    private Member start(int number, String service) {
        boolean starter = number % 2 == 0;
        String transport = number / 2 % 2 == 0 ? "grpc" : "http";
        int port = ports++;
        String name = (starter ? "starter" : "plain") + "-" + transport + "-" + port;
        Place place = new Place(service, "127.1.0." + number, port);
        Properties client = registry.clientProperties();
        client.setProperty("registry.transport", transport);
        // Of its own for each, so that none shares the connection of another.
        client.setProperty("project.name", name);
        Set<String> calls = new TreeSet<>();
        while (calls.size() < Math.min(CALLED_SERVICES, services.size())) {
            calls.add(services.get(random.nextInt(services.size())));
        }
        Application application =
                starter ? StarterApplication.start(client, place) : PlainApplication.start(client, place);
        return new Member(number, name, place, calls, application);
    }

    /** Has an application follow the service that it calls, and notice when it has no instance. */
    private void follow(Member member) {
        for (String each : member.calls()) {
            member.application().naming().subscribe(each, change -> {
                if (change.instances().isEmpty() && !over) {
                    fail(member.name(), "is told that nobody is left of " + each);
                }
            });
        }
    }

    /** Returns one whose service has others. */
    private Member oneOfSeveral() {
        List<Member> shared = members.stream()
                .filter(member -> member.place().service().startsWith("shared"))
                .toList();
        return shared.get(random.nextInt(shared.size()));
    }

    private void add(Member member) {
        lock.lock();
        try {
            members.add(member);
        } finally {
            lock.unlock();
        }
    }

    /** Has an application stop calling. */
    private void remove(Member member) {
        lock.lock();
        try {
            members.remove(member);
        } finally {
            lock.unlock();
        }
    }

    private void awaitSettled() {
        awaitKnown(members, SETTLED_MAX);
    }

    /** Waits until the registry has all that applications want, and they know just who is there. */
    private void awaitKnown(List<Member> who, Duration max) {
        long begun = System.nanoTime();
        Map<String, String> wrong = wrong(who);
        boolean late = false;
        while (!wrong.isEmpty()) {
            long passed = System.nanoTime() - begun;
            if (!late && passed > max.toNanos()) {
                late = true;
                wrong.forEach((name, what) -> fail(name, "after " + max.toSeconds() + " s " + what));
            }
            if (passed > SETTLED_LATE.toNanos()) {
                throw new AssertionError(now + ": not settled within " + SETTLED_LATE + ": " + wrong + "\n" + failures()
                        + "\n" + registry.log());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            wrong = wrong(who);
        }
        System.out.printf("%s: %d know all after %.1f s%n", now, who.size(), (System.nanoTime() - begun) / 1e9);
    }

    private Map<String, String> wrong(List<Member> who) {
        Map<String, Set<String>> truth = new TreeMap<>();
        for (Member member : members) {
            truth.computeIfAbsent(member.place().service(), service -> new TreeSet<>())
                    .add(member.place().address());
        }
        for (Member member : who) {
            truth.computeIfAbsent(member.place().service(), service -> new TreeSet<>())
                    .add(member.place().address());
        }
        Map<String, String> wrong = new TreeMap<>();
        for (Member member : who) {
            if (!member.application().status().healthy()) {
                wrong.put(
                        member.name(), "is not served: " + member.application().status());
            }
            for (String service : member.calls()) {
                Set<String> known = callable(member, service);
                if (!known.equals(truth.get(service))) {
                    wrong.put(
                            member.name(),
                            "knows " + new TreeSet<>(known) + " of " + service + ", where are " + truth.get(service)
                                    + ", its client: " + member.application().status());
                }
            }
        }
        return wrong;
    }

    private static Set<String> callable(Member member, String service) {
        try {
            return member.application().callable(service);
        } catch (RegistryException e) {
            return Set.of(e.toString());
        }
    }

    /** Chooses all the time whom to call, as applications do for each request. */
    private void call() {
        while (!over) {
            lock.lock();
            try {
                for (Member member : members) {
                    member.calls().forEach(service -> choose(member, service));
                }
            } finally {
                lock.unlock();
            }
            LockSupport.parkNanos(BETWEEN_CALLS.toNanos());
        }
    }

    private void choose(Member member, String service) {
        try {
            if (member.application().callable(service).isEmpty()) {
                fail(member.name(), "finds nobody of " + service);
            }
        } catch (RegistryException e) {
            fail(member.name(), "cannot choose one of " + service + ": " + e);
        }
    }

    /** What an application sees wrong after the same fault counts once. */
    private void fail(String who, String what) {
        String failure = now + ": " + who + " " + what;
        if (failures.size() < MAX_FAILURES_REPORTED && failures.putIfAbsent(now + ": " + who, failure) == null) {
            System.out.println(Instant.now() + " FAILED " + failure);
        }
    }
}
