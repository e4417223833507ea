package io.registry.server.api.config;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.api.config.ListenerQueries.Found;
import io.registry.server.api.config.ListenerQueries.Listener;
import io.registry.server.core.config.Heal;
import io.registry.server.core.event.Failures;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.PeerCallException;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.Fault.Note;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.push.ListenerOutcome.Refresh;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Response;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a way back reach Nacos's clients. Once a listener of nacos-client has thrown, it is not called for the text that it
 * had before, and Spring Cloud Alibaba keeps the bad values. So an {@link Interim} text is written first.
 *
 * <p>The second write always waits 10 s if nacos-client 2.0 to 2.2 listens, because that confirms too early. If neither
 * type nor extension names a format, the first line must look like one that can be healed.
 *
 * <p><b>Threading</b>: blocks a Tomcat thread until the first write commits. The wait and the second write hold no thread.
 */
final class Healing {

    private static final String ONE_WRITE =
            "made in one write, which may not reach a Nacos client whose refresh has failed: ";
    private static final long WAIT_SECONDS = 10;
    private static final long POLL_MILLIS = 250;
    private static final int NAMES_MAX = 5;

    /** Each holds its texts while it waits. */
    private static final int WAITING_MAX = 32;

    /** {@code warning} says why an application may not be healed. */
    record Writes(
            int writes, @Nullable String warning, @Nullable String fault) {
        static Writes of(int writes, @Nullable Note warning) {
            return warning == null
                    ? new Writes(writes, null, null)
                    : new Writes(writes, warning.text(), warning.fault());
        }
    }

    /**
     * A text that goes back.
     *
     * @param md5 of the text that is replaced; empty for none
     * @param release empty for the base text
     * @param deletes whether its clients have no text afterwards
     */
    record Step(ConfigKey key, String md5, String release, Interim interim, boolean deletes) {
        boolean endsReleases() {
            return deletes && release.isEmpty();
        }
    }

    /** The writes of one call. All but the second block, and throw if they are refused. */
    interface WayBack {
        void once();

        /** Writes the interim texts of these steps, and returns the MD5s under which they are stored. */
        Map<ConfigKey, String> first(List<Step> steps);

        CompletionStage<@Nullable Void> second(Map<ConfigKey, String> md5s);

        Response response(Writes writes);
    }

    /**
     * The listeners that do not report their outcome, and the members that did not answer.
     *
     * @param partial whether a silent member may serve listeners. Those of one that is down have moved, or get no write
     */
    private record Audience(Map<ConfigKey, List<Listener>> listeners, List<String> silent, boolean partial) {

        static Audience of(List<MemberResult<Found>> members) {
            return new Audience(
                    members.stream()
                            .flatMap(member -> Stream.ofNullable(member.value()))
                            .flatMap(found -> found.listeners().stream())
                            .filter(each -> each.refresh() != Refresh.QUIET)
                            .collect(Collectors.groupingBy(Listener::key)),
                    members.stream()
                            .filter(member -> member.value() == null)
                            .map(member -> member.member().http())
                            .toList(),
                    members.stream()
                            .anyMatch(member -> member.value() == null && !PeerCallException.isDown(member.failure())));
        }

        List<Listener> of(ConfigKey key) {
            return listeners.getOrDefault(key, List.of());
        }

        /** One that is current with another text belongs to another release. */
        List<Listener> affected(Step step) {
            return of(step.key()).stream()
                    .filter(each -> each.md5().equals(step.md5()) || isBehind(each))
                    .toList();
        }

        Stream<Note> doubts() {
            return silent.stream()
                    .map(member -> Fault.LISTENERS_UNKNOWN.note(
                            "the member " + member + " does not answer, so its listeners are unknown", member));
        }
    }

    private final Function<List<ConfigKey>, CompletableFuture<List<MemberResult<Found>>>> listeners;
    private final ScheduledExecutorService timer;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);

    /** {@code listeners} asks all members. {@code timer} also starts the second writes, whose syntax check may block. */
    Healing(
            Function<List<ConfigKey>, CompletableFuture<List<MemberResult<Found>>>> listeners,
            ScheduledExecutorService timer) {
        this.listeners = listeners;
        this.timer = timer;
    }

    private Audience audience(HttpCall call, List<ConfigKey> keys) {
        return Audience.of(keys.isEmpty() ? List.of() : call.await(listeners.apply(keys)));
    }

    /** Returns the warning for entries that are about to go back in one write; null if no listener needs more. */
    @Nullable
    Note unhealed(HttpCall call, List<ConfigKey> keys, Note obstacle) {
        Audience audience = audience(call, keys);
        List<ConfigKey> heard =
                keys.stream().filter(audience.listeners()::containsKey).toList();
        return warning(heard.isEmpty() ? List.of() : List.of(oneWrite(heard, true, obstacle)), audience);
    }

    /** Without a listener that needs an interim text, this is the one write that the caller has asked for. */
    Response run(HttpCall call, Heal heal, List<Step> steps, WayBack way) {
        Audience audience = audience(call, steps.stream().map(Step::key).toList());
        boolean always = heal == Heal.ALWAYS;
        List<Step> twice = new ArrayList<>();
        Map<Note, List<ConfigKey>> obstacles = new LinkedHashMap<>();
        Map<ConfigKey, Set<String>> addresses = new HashMap<>();
        for (Step step : steps) {
            List<Listener> affected = audience.affected(step);
            boolean needed = always
                    ? !affected.isEmpty()
                    : affected.stream().anyMatch(each -> each.refresh() == Refresh.RETRYING);
            boolean possible = step.interim().draft() != null;
            if (possible && (needed || always && audience.partial())) {
                twice.add(step);
                addresses.put(
                        step.key(), affected.stream().map(Listener::address).collect(Collectors.toSet()));
            }
            Note obstacle = needed && !possible
                    ? step.interim().obstacle()
                    : always
                                    && step.endsReleases()
                                    && affected.size() < audience.of(step.key()).size()
                            ? Fault.CANNOT_HEAL_DELETION.note(
                                    "a deletion does not take back the values of a gray release")
                            : null;
            if (obstacle != null) {
                obstacles.computeIfAbsent(obstacle, any -> new ArrayList<>()).add(step.key());
            }
        }
        List<Note> warnings = new ArrayList<>();
        obstacles.forEach((obstacle, keys) -> warnings.add(oneWrite(keys, steps.size() > 1, obstacle)));
        Map<ConfigKey, String> written = twice.isEmpty() ? null : first(way, twice, warnings);
        if (written == null) {
            way.once();
            return way.response(Writes.of(1, warning(warnings, audience)));
        }
        Wait wait = new Wait(written, addresses, audience);
        // Before 2.3, nacos-client confirms a text that its busy listener has skipped, or that Spring has yet to read.
        boolean whole = twice.stream()
                .anyMatch(step ->
                        step.deletes() || audience.affected(step).stream().anyMatch(Listener::confirmsEarly));
        return call.respondLater(wait.start(whole)
                .thenComposeAsync(any -> way.second(written), timer)
                .whenComplete((done, failure) -> waiting.release())
                .thenApply(done -> way.response(Writes.of(2, wait.warning(warnings))))
                .exceptionally(Healing::unfinished));
    }

    /** The second write has failed, which must not pass for a call that has changed nothing. */
    private static Response unfinished(Throwable failure) {
        if (Failures.cause(failure) instanceof RegistryException e && e.code() != ErrorCode.ILLEGAL_STATE) {
            throw Fault.ROLLBACK_UNFINISHED.error(e.code(), String.valueOf(e.getMessage()));
        }
        return RollbackRoutes.conflictOrThrow(failure).because(Fault.ROLLBACK_OVERTAKEN.with());
    }

    /** Returns null, and adds a warning, if it was refused. That must not block the way back. */
    private @Nullable Map<ConfigKey, String> first(WayBack way, List<Step> steps, List<Note> warnings) {
        List<ConfigKey> keys = steps.stream().map(Step::key).toList();
        if (!waiting.tryAcquire()) {
            warnings.add(oneWrite(
                    keys, false, Fault.TOO_MANY_ROLLBACKS.note(WAITING_MAX + " rollbacks are waiting on this member")));
            return null;
        }
        try {
            return way.first(steps);
        } catch (RuntimeException e) {
            waiting.release();
            // After these two errors, the write may have been made.
            if (e instanceof RegistryException refusal
                    && refusal.code() != ErrorCode.NO_LEADER
                    && refusal.code() != ErrorCode.OVERLOADED) {
                warnings.add(oneWrite(keys, false, new Note(refusal.getMessage(), Fault.of(refusal))));
                return null;
            }
            throw e;
        }
    }

    private static Note oneWrite(List<ConfigKey> keys, boolean named, Note obstacle) {
        return new Note(
                (named ? list(keys) + ": " : "") + ONE_WRITE + obstacle.text(),
                Fault.ONE_WRITE.with(list(keys)) + " " + obstacle.fault());
    }

    private static @Nullable Note warning(List<Note> warnings, Audience audience) {
        return Note.join(Stream.concat(warnings.stream(), audience.doubts()).toList());
    }

    static String list(Collection<ConfigKey> keys) {
        return keys.stream()
                .limit(NAMES_MAX)
                .map(key -> key.group() + "/" + key.dataId())
                .collect(Collectors.joining(
                        ", ", "", keys.size() > NAMES_MAX ? " and " + (keys.size() - NAMES_MAX) + " more" : ""));
    }

    private static boolean isBehind(Listener listener) {
        return Boolean.FALSE.equals(listener.current());
    }

    /** The time between the two writes. */
    private final class Wait {
        private final Map<ConfigKey, String> md5s;
        private final Map<ConfigKey, Set<String>> addresses;
        private final CompletableFuture<Boolean> over = new CompletableFuture<>();
        private volatile Audience last;

        Wait(Map<ConfigKey, String> md5s, Map<ConfigKey, Set<String>> addresses, Audience before) {
            this.md5s = md5s;
            this.addresses = addresses;
            this.last = before;
        }

        /** Ends once all have confirmed, unless it is to last {@code whole}. */
        CompletionStage<Boolean> start(boolean whole) {
            CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
            var unused = timer.schedule(() -> elapsed.complete(over.complete(false)), WAIT_SECONDS, TimeUnit.SECONDS);
            poll();
            return whole ? elapsed : over;
        }

        private void poll() {
            Consumer<List<MemberResult<Found>>> judge = members -> {
                if (over.isDone()) {
                    return;
                }
                last = Audience.of(members);
                if (!last.partial() && isConfirmed()) {
                    over.complete(true);
                } else {
                    poll();
                }
            };
            Runnable ask = () -> {
                var unused = listeners.apply(List.copyOf(md5s.keySet())).thenAcceptAsync(judge, timer);
            };
            var unused = timer.schedule(ask, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }

        /**
         * Returns whether all addresses listen with the new MD5s, which nacos-client from 2.3 does after its listeners ran.
         * A long poll is not listed meanwhile, and a member that lags takes the holders of the old text for current.
         */
        private boolean isConfirmed() {
            return addresses.entrySet().stream().allMatch(entry -> {
                List<Listener> now = last.of(entry.getKey());
                Set<String> missing = new HashSet<>(entry.getValue());
                now.stream()
                        .filter(each -> each.md5().equals(md5s.get(entry.getKey())))
                        .forEach(each -> missing.remove(each.address()));
                return missing.isEmpty() && now.stream().noneMatch(Healing::isBehind);
            });
        }

        @Nullable
        Note warning(List<Note> earlier) {
            List<Note> all = new ArrayList<>(earlier);
            if (!isConfirmed()) {
                all.add(Fault.UNCONFIRMED.note(
                        "not all listeners confirmed the first write; check their applications"));
            }
            return Healing.warning(all, last);
        }
    }
}
