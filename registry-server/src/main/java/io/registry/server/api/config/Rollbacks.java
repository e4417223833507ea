package io.registry.server.api.config;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.text.SavedText;
import io.registry.server.api.config.ListenerQueries.Found;
import io.registry.server.api.config.ListenerQueries.Listener;
import io.registry.server.audit.WriteOutcomes;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.ConfigOperator.Draft;
import io.registry.server.core.config.Heal;
import io.registry.server.core.event.Origin;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.push.ListenerOutcome.Refresh;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.syntax.Syntax;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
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
 * The writes with the parameter {@code heal}. Once a listener of nacos-client has thrown, it is not called for the text
 * that it had before, and Spring Cloud Alibaba keeps the bad values. So an interim text with other bytes is written first.
 *
 * <p><b>Threading</b>: blocks a Tomcat thread until the first write commits. The wait and the second write hold no thread.
 */
final class Rollbacks {

    private static final Param<Heal> HEAL = Param.choice(
            "heal",
            "Makes a rollback reach Nacos clients whose refresh has failed, by a second write within 10 s: always if one listens,"
                    + " or only while one is retrying. The result then counts the writes, and a conflict has status 409.",
            List.of(Heal.values()),
            Heal::externalName);

    private static final String UNCONFIRMED = "not all listeners confirmed the first write; check their applications";
    private static final long WAIT_SECONDS = 10;
    private static final long POLL_MILLIS = 250;

    /** Each holds its texts while it waits. */
    private static final int WAITING_MAX = 32;

    /** {@code warning} says why an application may not be healed. */
    record Writes(int writes, @Nullable String warning) {}

    private interface Write {
        /** {@code md5} is that of the replaced text; blank for none. */
        CompletionStage<@Nullable Void> start(String md5, String message);
    }

    /**
     * A write as the caller asks for it. {@code release} is empty for the base text, and {@code subject} is audited. After
     * one that {@code deletes}, its clients have no text.
     */
    private record Request(ConfigKey key, String release, String subject, boolean deletes, Write write) {}

    private final ConfigCalls calls;
    private final ConfigOperator configuration;
    private final Function<ConfigKey, CompletableFuture<List<MemberResult<Found>>>> listeners;
    private final ScheduledExecutorService timer;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);

    /** {@code listeners} asks all members. {@code timer} also starts the second writes, whose syntax check may block. */
    Rollbacks(
            ConfigCalls calls,
            Function<ConfigKey, CompletableFuture<List<MemberResult<Found>>>> listeners,
            ScheduledExecutorService timer) {
        this.calls = calls;
        this.configuration = calls.configuration();
        this.listeners = listeners;
        this.timer = timer;
    }

    /** Adds the parameter to an operation. Only the calls that have it go to {@code healing}. */
    static Operation offer(Operation plain, Handler healing) {
        Handler handler =
                call -> (call.params().get(HEAL) == null ? plain.handler() : RollbackRoutes.withConflicts(healing))
                        .handle(call);
        return plain.handledBy(handler).params(HEAL).returns(Writes.class);
    }

    /** Makes another way back reject the parameter, so that its caller does not take the application for healed. */
    static Operation refuse(Operation plain) {
        return plain.handledBy(call -> {
            call.params()
                    .refuse("none, since this call writes once; the calls of version 3 for one entry can heal", HEAL);
            return plain.handler().handle(call);
        });
    }

    Response rollBack(HttpCall call) {
        long id = call.params().get(RollbackRoutes.VERSION);
        String expected = RollbackRoutes.expectedMd5(call);
        ConfigKey key = caughtUp(call);
        Origin origin = call.origin();
        ConfigVersion version = configuration.history().version(id);
        ConfigEntry earlier =
                version != null && version.key().equals(key) && version.gray() == null ? version.entry() : null;
        // The first write may push the version out of the history.
        Write write = (md5, message) -> earlier == null
                        || configuration.history().version(id) != null
                ? configuration.history().rollBack(origin, key, id, md5.isBlank() ? expected : md5, message)
                : configuration.publish(
                        origin,
                        key,
                        configuration.encryption().copy(key, earlier, key).withMessage(message),
                        md5);
        // Unlike that of the other writes, this condition also says whether the entry exists.
        boolean conflicts = expected != null && expected.isEmpty() != (configuration.get(key) == null);
        Request request = new Request(key, "", key + " version=" + id, false, write);
        return run(call, request, earlier == null || conflicts ? null : padded(key, earlier));
    }

    Response publish(HttpCall call) {
        ConfigCalls.refuseVariants(call, "none of them beside heal");
        ConfigKey key = caughtUp(call);
        Draft draft = ConfigCalls.draft(call);
        configuration.check(draft);
        String text = Objects.requireNonNull(draft.text());
        String md5 = ConfigOperator.md5(text);
        // The MD5 of an encrypted version does not tell.
        boolean goesBack = call.params().get(HEAL) == Heal.ALWAYS
                || configuration.history().versions(key).stream()
                        .map(ConfigVersion::entry)
                        .anyMatch(each -> each.md5().equals(md5)
                                || !each.encryptedDataKey().isEmpty());
        Origin origin = call.origin();
        Write write = (replaced, message) -> configuration.publish(origin, key, draft.withMessage(message), replaced);
        Draft interim = goesBack && draft.encryptedDataKey().isEmpty() ? draft.withText(padded(text), "") : null;
        return run(call, new Request(key, "", key.toString(), false, write), interim);
    }

    Response remove(HttpCall call) {
        ConfigCalls.refuseVariants(call, "none of them beside heal");
        ConfigKey key = caughtUp(call);
        Origin origin = call.origin();
        Write write = (md5, message) -> configuration.remove(origin, key, md5, message);
        // The placeholder takes the values from healthy applications too, so a guess must not decide on it.
        Draft interim = call.params().get(HEAL) == Heal.ALWAYS ? placeholder(key, configuration.get(key)) : null;
        return run(call, new Request(key, "", key.toString(), true, write), interim);
    }

    Response stop(HttpCall call, String name) {
        ConfigKey key = caughtUp(call);
        Origin origin = call.origin();
        Write write = (md5, message) -> configuration.gray().stop(origin, key, name, md5, message);
        ConfigEntry present = stored(key, name);
        ConfigEntry base = configuration.get(key);
        Draft interim = base == null || present == null ? placeholder(key, present) : padded(key, base);
        return run(call, new Request(key, name, key + " grayName=" + name, base == null, write), interim);
    }

    private ConfigKey caughtUp(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        call.await(configuration.catchUp());
        return key;
    }

    private @Nullable ConfigEntry stored(ConfigKey key, String release) {
        GrayRelease gray = release.isEmpty() ? null : configuration.release(key, release);
        return release.isEmpty() ? configuration.get(key) : gray == null ? null : gray.entry();
    }

    /** Returns null if a client has encrypted the text. */
    private @Nullable String text(ConfigKey key, ConfigEntry entry) {
        return entry.encryptedDataKey().isEmpty()
                ? entry.text()
                : configuration.encryption().decrypt(key, entry);
    }

    private @Nullable Draft padded(ConfigKey key, ConfigEntry earlier) {
        String text = text(key, earlier);
        return text == null ? null : new Draft(padded(text), earlier.type(), "", null, null, null);
    }

    private static String padded(String text) {
        String body = SavedText.stripBom(text);
        return text.substring(0, text.length() - body.length()) + "\n" + body;
    }

    /**
     * Stands for an absent text. Spring replaces the properties of an entry only if the new text has some. The value varies,
     * because a client's last good call may have been for the placeholder of an earlier deletion.
     */
    private static @Nullable Draft placeholder(ConfigKey key, @Nullable ConfigEntry present) {
        if (present == null) {
            return null;
        }
        boolean json = Syntax.of(present.type(), key.dataId()) == Syntax.JSON;
        String format = json ? "{\"registry-rollback\": %s}" : "registry-rollback: %s";
        return new Draft(format.formatted(present.changedMillis()), null, "", null, null, null);
    }

    /** In other formats, an empty line may change the meaning. */
    private boolean mayReplace(ConfigKey key, @Nullable ConfigEntry present, Draft interim) {
        String type = Objects.requireNonNullElse(interim.type(), present == null ? "" : present.type());
        Syntax syntax = Syntax.of(type, key.dataId());
        return syntax != null && syntax != Syntax.XML && (present == null || text(key, present) != null);
    }

    /** Without an interim text, or a listener that needs it, this is the one write that the caller has asked for. */
    private Response run(HttpCall call, Request request, @Nullable Draft interim) {
        ConfigKey key = request.key();
        ConfigEntry present = stored(key, request.release());
        String md5 = present == null ? "" : present.md5();
        String expected = ConfigCalls.casMd5(call);
        boolean conflicts = present != null && !expected.isBlank() && !expected.equals(md5);
        if (interim == null || conflicts || !mayReplace(key, present, interim)) {
            return once(call, request, null);
        }
        List<MemberResult<Found>> members = call.await(listeners.apply(key));
        // One that is current with another text belongs to another release.
        List<Listener> affected = nacosListeners(members)
                .filter(each -> each.md5().equals(md5) || isBehind(each))
                .toList();
        boolean needed = call.params().get(HEAL) == Heal.ALWAYS
                ? !affected.isEmpty() || !allAnswered(members)
                : affected.stream().anyMatch(each -> each.refresh() == Refresh.RETRYING);
        if (!needed || !waiting.tryAcquire()) {
            return once(call, request, needed ? WAITING_MAX + " rollbacks are waiting on this member" : null);
        }
        String written;
        try {
            written = first(call, request, interim, md5);
        } catch (RuntimeException e) {
            waiting.release();
            // A refusal must not block the way back. After these two errors, the write may have been made.
            if (e instanceof RegistryException refusal
                    && refusal.code() != ErrorCode.NO_LEADER
                    && refusal.code() != ErrorCode.OVERLOADED) {
                return once(call, request, refusal.getMessage());
            }
            throw e;
        }
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        CompletableFuture<Boolean> waited = new CompletableFuture<>();
        var unused = timer.schedule(() -> waited.complete(confirmed.complete(false)), WAIT_SECONDS, TimeUnit.SECONDS);
        poll(key, written, affected.stream().map(Listener::address).collect(Collectors.toSet()), confirmed);
        String message = Heal.message(2, call.params().get(ConfigCalls.MESSAGE));
        Consumer<String> auditor = calls.auditor(call);
        // Before 2.3, nacos-client confirms while Spring has yet to read the entry again, and an absent one replaces
        // nothing.
        return call.respondLater((request.deletes() ? waited : confirmed)
                .thenComposeAsync(any -> second(request, written, message, auditor), timer)
                .whenComplete((done, failure) -> waiting.release())
                .thenApply(done -> RecordJson.success(new Writes(2, confirmed.join() ? null : UNCONFIRMED)))
                .exceptionally(RollbackRoutes::conflictOrThrow));
    }

    private Response once(HttpCall call, Request request, @Nullable String obstacle) {
        String message = call.params().get(ConfigCalls.MESSAGE);
        calls.await(call, request.subject(), request.write().start(ConfigCalls.casMd5(call), message));
        return RecordJson.success(new Writes(1, obstacle == null ? null : Heal.ONE_WRITE + ": " + obstacle));
    }

    /** Returns the MD5 under which the interim text is stored. {@code replaced} is empty for an absent entry. */
    private String first(HttpCall call, Request request, Draft interim, String replaced) {
        ConfigKey key = request.key();
        Draft draft = interim.withMessage(Heal.message(1, call.params().get(ConfigCalls.MESSAGE)));
        calls.await(
                call,
                request.subject() + " " + Heal.message(1, ""),
                request.release().isEmpty()
                        ? configuration.publish(call.origin(), key, draft, replaced.isEmpty() ? "absent" : replaced)
                        : configuration.gray().publish(call.origin(), key, request.release(), null, draft, replaced));
        ConfigEntry now = stored(key, request.release());
        // If somebody else has written since, the second write fails on its condition.
        return now != null && Objects.equals(text(key, now), interim.text()) ? now.md5() : "replaced";
    }

    private CompletionStage<@Nullable Void> second(
            Request request, String md5, String message, Consumer<String> auditor) {
        // A publication would pass its condition, and undo a deletion.
        if (stored(request.key(), request.release()) == null) {
            throw new RegistryException(ErrorCode.ILLEGAL_STATE, ConfigOperator.CAS_FAILED);
        }
        return WriteOutcomes.audited(
                request.write().start(md5, message), request.subject() + " " + Heal.message(2, ""), auditor);
    }

    /**
     * Confirms once all addresses listen with this MD5, which nacos-client from 2.3 does after its listeners ran. A long
     * poll is not listed meanwhile, and a member that lags takes the holders of the old text for current.
     */
    private void poll(ConfigKey key, String md5, Set<String> addresses, CompletableFuture<Boolean> confirmed) {
        Consumer<List<MemberResult<Found>>> judge = members -> {
            Set<String> missing = new HashSet<>(addresses);
            nacosListeners(members)
                    .filter(each -> each.md5().equals(md5))
                    .forEach(each -> missing.remove(each.address()));
            if (missing.isEmpty()
                    && allAnswered(members)
                    && nacosListeners(members).noneMatch(Rollbacks::isBehind)) {
                confirmed.complete(true);
            } else if (!confirmed.isDone()) {
                poll(key, md5, addresses, confirmed);
            }
        };
        Runnable ask = () -> {
            var unused = listeners.apply(key).thenAcceptAsync(judge, timer);
        };
        var unused = timer.schedule(ask, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static Stream<Listener> nacosListeners(List<MemberResult<Found>> members) {
        return members.stream()
                .flatMap(member -> Stream.ofNullable(member.value()))
                .flatMap(found -> found.listeners().stream())
                .filter(each -> each.refresh() != Refresh.QUIET);
    }

    private static boolean allAnswered(List<MemberResult<Found>> members) {
        return members.stream().allMatch(member -> member.value() != null);
    }

    private static boolean isBehind(Listener listener) {
        return Boolean.FALSE.equals(listener.current());
    }
}
