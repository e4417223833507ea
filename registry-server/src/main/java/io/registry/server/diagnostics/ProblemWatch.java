package io.registry.server.diagnostics;

import io.registry.distro.port.DistroClock;
import io.registry.server.core.event.LoopWatchdog;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls this node's problem sources every few seconds and tracks when each problem began.
 *
 * <p><b>Threading</b>: any thread. Sources run on the loop; blocking ones on a separate executor.
 */
public final class ProblemWatch {

    private static final Logger LOG = LoggerFactory.getLogger(ProblemWatch.class);

    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration HANGS_AFTER = Duration.ofSeconds(20);

    /** Limits the problems listed per kind, which keeps the list readable and replies small. */
    static final int OF_A_KIND_MAX = 20;

    static final Comparator<Problem> WORST_FIRST = Comparator.comparing(Problem::severity)
            .thenComparing(Problem::kind)
            .thenComparing(Problem::sinceMillis)
            .thenComparing(Problem::subject);

    private record Id(Problem.Kind kind, String subject) {}

    private final RegistryLoop loop;
    private final LoopWatchdog watchdog;
    private final DistroClock clock;
    private final Executor blockingExecutor;
    private final List<ProblemSource> sources = new CopyOnWriteArrayList<>();
    private final List<ProblemSource> blocking = new CopyOnWriteArrayList<>();
    private final Set<ProblemSource> failing = ConcurrentHashMap.newKeySet();
    private final Problem hanging;
    private final Problem stuck;
    private Map<Id, Long> sinceMillis = new HashMap<>();

    /** The latest result of the blocking sources. */
    private List<Problem> blockingResult = List.of();

    private boolean blockingRuns;
    private long blockingStartMillis;
    private volatile List<Problem> now = List.of();

    /**
     * Creates a watch.
     *
     * @param blockingExecutor runs the blocking sources
     * @param address this node's HTTP address
     */
    public ProblemWatch(
            RegistryLoop loop, LoopWatchdog watchdog, DistroClock clock, Executor blockingExecutor, String address) {
        this.loop = loop;
        this.watchdog = watchdog;
        this.clock = clock;
        this.blockingExecutor = blockingExecutor;
        this.hanging = Reason.DISK_HANGS.critical(address);
        this.stuck = Reason.LOOP_STUCK.critical(address);
    }

    /** Adds a source that runs on the loop. */
    public void add(ProblemSource source) {
        sources.add(source);
    }

    /** Adds a source that touches the disk. If it does not return, that is reported too. */
    public void addBlocking(ProblemSource source) {
        blocking.add(source);
    }

    /** Polls now and then periodically. */
    public void start() {
        loop.post(this::look);
    }

    private void look() {
        try {
            List<Problem> found = new ArrayList<>(blockingResult);
            if (!blockingRuns) {
                blockingRuns = true;
                blockingStartMillis = clock.monotonicMillis();
                blockingExecutor.execute(this::pollBlocking);
            } else if (clock.monotonicMillis() - blockingStartMillis > HANGS_AFTER.toMillis()) {
                found.add(hanging);
            }
            ask(sources, found);
            take(found);
        } finally {
            var unused = loop.after(INTERVAL, this::look);
        }
    }

    private void pollBlocking() {
        List<Problem> found = new ArrayList<>();
        try {
            ask(blocking, found);
        } finally {
            loop.post(() -> {
                blockingResult = found;
                blockingRuns = false;
            });
        }
    }

    /** A failing source does not suppress the others. */
    private void ask(List<ProblemSource> each, List<Problem> found) {
        for (ProblemSource source : each) {
            try {
                source.collect(found::add);
            } catch (RuntimeException e) {
                if (failing.add(source)) {
                    LOG.error("problem source failed, continuing with the others", e);
                }
            }
        }
    }

    private void take(List<Problem> found) {
        Map<Id, Long> known = sinceMillis;
        Map<Id, Long> next = new HashMap<>();
        List<Problem> all = new ArrayList<>();
        for (Problem problem : found) {
            Id id = new Id(problem.kind(), problem.subject());
            long since = problem.sinceMillis() > 0 ? problem.sinceMillis() : known.getOrDefault(id, clock.wallMillis());
            if (next.put(id, since) == null) {
                all.add(problem.since(since));
            }
        }
        sinceMillis = next;
        all.sort(WORST_FIRST);
        now = limited(all);
    }

    /** Truncates each kind. Its last entry states how many were omitted. */
    private static List<Problem> limited(List<Problem> all) {
        Map<Problem.Kind, Integer> counts = new HashMap<>();
        all.forEach(problem -> counts.merge(problem.kind(), 1, Integer::sum));
        Map<Problem.Kind, Integer> taken = new HashMap<>();
        List<Problem> limited = new ArrayList<>();
        for (Problem problem : all) {
            int place = taken.merge(problem.kind(), 1, Integer::sum);
            if (place < OF_A_KIND_MAX) {
                limited.add(problem);
            } else if (place == OF_A_KIND_MAX) {
                int more = counts.getOrDefault(problem.kind(), 0) - OF_A_KIND_MAX;
                limited.add(more == 0 ? problem : problem.omitting(more));
            }
        }
        return List.copyOf(limited);
    }

    /** Returns the latest poll's problems, most severe first, after that of a stuck loop. */
    public List<Problem> now() {
        if (!watchdog.isLate()) {
            return now;
        }
        return Stream.concat(Stream.of(stuck.since(watchdog.lateSinceMillis())), now.stream())
                .toList();
    }

    /** Returns the worst severity of a kind: 0 for none, 1 for a notice, 2 for a warning and 3 if it is critical. */
    public int level(Problem.Kind kind) {
        return now().stream()
                .filter(problem -> problem.kind() == kind)
                .mapToInt(problem -> switch (problem.severity()) {
                    case NOTICE -> 1;
                    case WARNING -> 2;
                    case CRITICAL -> 3;
                })
                .max()
                .orElse(0);
    }

    /** Counts the listed problems of a kind, so at most {@value #OF_A_KIND_MAX}. */
    public int count(Problem.Kind kind) {
        return (int) now().stream().filter(problem -> problem.kind() == kind).count();
    }
}
