package io.registry.server.fault;

import io.registry.server.fault.NodeCalls.Answer;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.ProxiedNetwork;
import io.registry.server.testkit.SmallDisk;
import io.registry.server.testkit.TestCluster;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * One cluster under {@link Writers} and a series of faults. After each fault, every member must become ready and take a
 * write without further help.
 *
 * <p><b>Threading</b>: one thread.
 */
final class PersistentFaults implements AutoCloseable {

    enum Kind {
        /** Of a follower, which must keep up. */
        DELAY,
        HANG,
        /** While a follower hangs. */
        ADD,
        REMOVE,
        KILL,
        KILL_ALL,
        FULL_DISK,
        /** While a follower is down, which then has them to catch up with. */
        LARGE_TEXTS,
        /** The member must not start without its log, and rejoins with an empty data directory. */
        LOST_LOG,
        /** A member starts with a disk of the cluster that had these addresses before, and the leader hangs. */
        OLD_DISK,
        /** A member goes back to a snapshot of its disk that is two starts old. */
        REVERTED_DISK
    }

    /**
     * A fault.
     *
     * @param leader whether it hits the leader, where the kind leaves the choice
     * @param size how many seconds it lasts, or how many tens of large texts it writes
     */
    record Step(Kind kind, boolean leader, int size) {}

    private static final String MEMBERS = "/v3/admin/core/cluster/member";
    private static final String PROBLEMS = "/v3/admin/core/state/problems";
    private static final int DISK_BYTES = 512 << 20;

    /** Each way. Many writes are committed in one round trip, and no election timeout passes. */
    private static final Duration DELAY = Duration.ofMillis(150);

    /** Fifty round trips. */
    private static final Duration STARVED_AFTER = Duration.ofSeconds(15);

    /** Longer than a leader waits for a follower's answer. */
    private static final Duration TIMED_OUT = Duration.ofSeconds(4);

    private static final Duration SETTLED = Duration.ofSeconds(60);
    private static final Duration START_MAX = Duration.ofMinutes(3);

    /** Refusals of a change of members that say nothing against repeating it. */
    private static final Pattern NOT_YET =
            Pattern.compile("try again later|does not answer on its Raft port|not that of a member");

    private final NodeCalls calls = new NodeCalls();
    private final List<TestServer> byPlace = new ArrayList<>();
    private final Map<TestServer, SmallDisk> disks = new HashMap<>();
    private final List<Path> oldDisks = new ArrayList<>();
    private final List<TestServer> killed = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final Random random;
    private final TestCluster cluster;
    private final Writers writers;
    private String now = "at the beginning";

    PersistentFaults(long seed) {
        random = new Random(seed);
        try {
            cluster = TestCluster.forkOn(new ProxiedNetwork(), 3, this::prepare);
        } catch (RuntimeException | Error e) {
            disks.values().forEach(SmallDisk::close);
            throw e;
        }
        writers = new Writers(random.nextLong(), addresses(cluster.nodes()));
    }

    /** Returns in words what went wrong; empty if nothing did. */
    List<String> run(List<Step> steps) {
        try {
            if (steps.stream().anyMatch(step -> step.kind() == Kind.OLD_DISK)) {
                rebuild();
            }
            if (steps.stream().anyMatch(step -> step.kind() == Kind.REVERTED_DISK)) {
                revertMajority();
            }
            settle();
            writers.start();
            writers.awaitAllKinds();
            for (Step step : steps) {
                inflict(step);
                settle();
            }
            now = "at the end";
            writers.readFinalState();
            writers.compareVersions();
        } catch (AssertionError | IllegalStateException e) {
            // The history up to here may name the cause.
            violations.add(now + ": " + e.getMessage());
        }
        violations.addAll(writers.violations());
        say(writers.summary());
        return violations;
    }

    @Override
    public void close() {
        try {
            writers.close();
        } finally {
            cluster.close();
            disks.values().forEach(SmallDisk::close);
        }
    }

    private TestServer prepare(TestServer node) {
        System.out.println(node.address() + " logs to " + node.logFile());
        byPlace.add(node);
        try {
            SmallDisk.tryMount(node.dataDirectory(), DISK_BYTES).ifPresent(disk -> disks.put(node, disk));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return node;
    }

    private void inflict(Step step) {
        TestServer leader = leader();
        List<TestServer> followers = without(leader);
        TestServer follower = followers.get(random.nextInt(followers.size()));
        TestServer victim = step.leader() ? leader : follower;
        Duration time = Duration.ofSeconds(step.size());
        now = step + " with leader " + leader.address() + " and follower " + follower.address();
        say(now);
        switch (step.kind()) {
            case DELAY -> delay(follower, leader, time);
            case HANG -> {
                victim.pause();
                WatchedLists.sleep(time);
            }
            case ADD -> addWhileHanging(follower);
            case REMOVE -> remove(victim, time);
            case KILL -> {
                kill(victim);
                WatchedLists.sleep(time);
            }
            case KILL_ALL -> cluster.nodes().forEach(this::kill);
            case LOST_LOG -> loseLog(victim);
            case OLD_DISK -> bringBackOldDisk(victim, time);
            case REVERTED_DISK -> revertDisk(victim);
            case FULL_DISK -> fillDisk(victim, time);
            case LARGE_TEXTS -> {
                kill(follower);
                writers.writeLargeTexts(10 * step.size(), addresses(without(follower)));
            }
        }
    }

    private void kill(TestServer member) {
        member.kill();
        killed.add(member);
    }

    /** Makes way for a new cluster, and keeps the disks of this one. */
    private void rebuild() {
        for (TestServer node : cluster.nodes()) {
            Await.until(
                    "a cluster id",
                    SETTLED,
                    () -> !DataDirectories.clusterId(node).isEmpty());
        }
        cluster.nodes().forEach(this::kill);
        cluster.nodes().forEach(node -> oldDisks.add(DataDirectories.takeOut(node)));
    }

    private void loseLog(TestServer member) {
        kill(member);
        DataDirectories.loseLog(member);
        member.launch();
        if (member.awaitExit() == 0 || !member.log().contains("is missing, although it had reached entry")) {
            violations.add(now + ": the start without a log was not refused, see " + member.logFile());
        }
        DataDirectories.empty(member);
    }

    /** The writers go on calling the foreign node, which must acknowledge nothing. */
    private void bringBackOldDisk(TestServer host, Duration time) {
        kill(host);
        // A member that was added later gets the disk of another host.
        DataDirectories.putIn(oldDisks.get(byPlace.indexOf(host) % oldDisks.size()), host);
        host.launch();
        TestServer member = without(host).get(0);
        awaitProblem(member, "other-cluster", host);
        awaitProblem(host, "other-cluster", member);
        TestServer leader = leader();
        leader.pause();
        WatchedLists.sleep(time);
        leader.resume();
        writers.awaitWrite(member.address());
        host.kill();
        DataDirectories.empty(host);
    }

    private void revertDisk(TestServer member) {
        kill(member);
        Path snapshot = DataDirectories.snapshot(member);
        for (int starts = 0; starts < 2; starts++) {
            member.restart();
            writers.awaitWrite(member.address());
            member.kill();
        }
        // What the member has acknowledged must be on a majority without it.
        addresses(without(member)).forEach(writers::awaitWrite);
        DataDirectories.putIn(snapshot, member);
    }

    /** Most members go back to snapshots, and the rest returns later. Comes before the writers, whose history it would undo. */
    private void revertMajority() {
        settle();
        now = "after most disks were reverted";
        TestServer missed = cluster.node(0);
        List<TestServer> others = without(missed);
        cluster.nodes().forEach(this::kill);
        List<Path> snapshots = others.stream().map(DataDirectories::snapshot).toList();
        cluster.heal();
        publish(missed, "abandoned");
        cluster.nodes().forEach(TestServer::kill);
        for (int i = 0; i < others.size(); i++) {
            DataDirectories.putIn(snapshots.get(i), others.get(i));
            others.get(i).launch();
        }
        others.forEach(TestServer::awaitReady);
        publish(others.get(0), "kept");
        missed.launch();
        awaitProblem(others.get(0), "other-cluster", missed);
        Await.until(
                "advice for " + missed.address(),
                START_MAX,
                () -> calls.send(missed.address(), SETTLED, "GET", PROBLEMS).contains("went back to older disks"));
        if (missed.isReady()) {
            violations.add(now + ": " + missed.address() + " is ready with the abandoned log");
        }
        missed.kill();
        DataDirectories.empty(missed);
    }

    private static void publish(TestServer member, String text) {
        Await.until(
                "a write",
                SETTLED,
                () -> member.http()
                                .post("/v1/cs/configs?dataId=reverted&group=G&content=" + text)
                                .statusCode()
                        == 200);
    }

    private void awaitProblem(TestServer reporting, String kind, TestServer subject) {
        Await.until(reporting.address() + " reports " + kind + " of " + subject.address(), START_MAX, () -> {
            Answer answer = calls.exchange(reporting.address(), Duration.ofSeconds(10), "GET", PROBLEMS);
            return answer.status() == 200
                    && answer.data().values().stream()
                            .anyMatch(problem -> problem.required("kind")
                                            .asString()
                                            .equals(kind)
                                    && problem.required("subject").asString().equals(subject.address()));
        });
    }

    private void settle() {
        for (TestServer node : cluster.nodes()) {
            if (!killed.remove(node) && !node.isAlive()) {
                violations.add(now + ": " + node.address() + " has ended by itself, see " + node.logFile());
            }
        }
        cluster.heal();
        List<String> addresses = addresses(cluster.nodes());
        addresses.forEach(writers::awaitWrite);
        for (TestServer node : cluster.nodes()) {
            Await.until(
                    node.address() + " lists the members " + addresses,
                    SETTLED,
                    () -> listed(node).equals(Set.copyOf(addresses)));
        }
        writers.use(addresses);
    }

    private void delay(TestServer follower, TestServer leader, Duration time) {
        cluster.network().slow(byPlace.indexOf(follower), DELAY);
        long end = System.nanoTime() + time.toNanos();
        // Several times, because a pause in the writes lets even a starved follower catch up once.
        for (int i = 0; i < 5 || end - System.nanoTime() > 0; i++) {
            Stored.Request read = writers.awaitWrite(leader.address());
            try {
                Await.until("a write reaches the delayed follower", STARVED_AFTER, () -> {
                    // Keeps the writes steady when the writers wait for the follower or for a processor.
                    writers.awaitWrite(leader.address());
                    return writers.send(follower.address(), read).status() == 200;
                });
            } catch (AssertionError e) {
                violations.add(now + ": the follower is starved: " + e.getMessage());
                return;
            }
        }
    }

    private void addWhileHanging(TestServer follower) {
        List<TestServer> others = without(follower);
        TestServer joining = cluster.launchAnother();
        Await.until(joining.address() + " has started", START_MAX, () -> joining.passesProbe("liveness"));
        follower.pause();
        WatchedLists.sleep(TIMED_OUT);
        changeMembers("POST", joining, others);
    }

    private void remove(TestServer member, Duration time) {
        changeMembers("DELETE", member, without(member));
        // It is still sent writes.
        WatchedLists.sleep(time);
        member.kill();
        cluster.forget(member);
    }

    /** Repeats the call until the change is in effect. A refusal is a violation unless an election explains it. */
    private void changeMembers(String method, TestServer subject, List<TestServer> through) {
        TestServer called = through.get(random.nextInt(through.size()));
        Set<String> refusals = new TreeSet<>();
        Await.until(method + " of member " + subject.address(), SETTLED.multipliedBy(2), () -> {
            String leader = leaderKnownTo(called);
            Answer answer = calls.exchange(called.address(), SETTLED, method, MEMBERS, "address", subject.address());
            if (answer.status() == 200) {
                return true;
            }
            if (refusals.add(answer.body())) {
                say(method + " of member " + subject.address() + ": " + answer);
            }
            writers.awaitWrite(called.address());
            if (answer.status() == 409
                    && !NOT_YET.matcher(answer.body()).find()
                    && leaderKnownTo(called).equals(leader)) {
                violations.add(now + ": the change of members failed: " + answer.body());
            }
            Set<String> listed = listed(called);
            return !listed.isEmpty() && listed.contains(subject.address()) == method.equals("POST");
        });
    }

    private void fillDisk(TestServer member, Duration time) {
        SmallDisk disk = disks.get(member);
        if (disk == null) {
            say("the full disk is left out: this process may not mount a file system");
            return;
        }
        try {
            Path ballast = disk.fill();
            WatchedLists.sleep(time);
            Files.delete(ballast);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private TestServer leader() {
        AtomicReference<TestServer> leader = new AtomicReference<>();
        Await.until("a leader", SETTLED, () -> {
            cluster.nodes().stream()
                    .filter(node -> leaderKnownTo(node).equals(node.address()))
                    .forEach(leader::set);
            return leader.get() != null;
        });
        return Objects.requireNonNull(leader.get());
    }

    /** Returns the leader's address; empty if the node knows none. */
    private String leaderKnownTo(TestServer node) {
        return rows(node).stream()
                .filter(row -> row.required("leader").asBoolean())
                .map(row -> row.required("address").asString())
                .findFirst()
                .orElse("");
    }

    private Set<String> listed(TestServer node) {
        return Set.copyOf(rows(node).stream()
                .map(row -> row.required("address").asString())
                .toList());
    }

    private List<JsonNode> rows(TestServer node) {
        Answer answer = calls.exchange(node.address(), Duration.ofSeconds(10), "GET", MEMBERS);
        return answer.status() == 200 ? List.copyOf(answer.data().values()) : List.of();
    }

    private List<TestServer> without(TestServer member) {
        return cluster.nodes().stream().filter(node -> !node.equals(member)).toList();
    }

    private static List<String> addresses(List<TestServer> nodes) {
        return nodes.stream().map(TestServer::address).toList();
    }

    private void say(String what) {
        System.out.printf("%tT, %d us: %s%n", System.currentTimeMillis(), writers.micros(), what);
    }
}
