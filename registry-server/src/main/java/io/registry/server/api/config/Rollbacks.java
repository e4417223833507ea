package io.registry.server.api.config;

import io.registry.api.error.ErrorCode;
import io.registry.server.api.config.Healing.Step;
import io.registry.server.api.config.Healing.Writes;
import io.registry.server.audit.WriteOutcomes;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.config.Encryption;
import io.registry.server.core.config.Heal;
import io.registry.server.core.config.WriteChecks;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The writes that take one text back, with {@link Healing}.
 *
 * <p><b>Threading</b>: blocks a Tomcat thread until the first write commits.
 */
final class Rollbacks {

    static final Param<Heal> HEAL = Param.choice(
            "heal",
            "Makes the write reach Nacos clients whose refresh has failed, by a second one within 10 s: always if one listens,"
                    + " or only while one is retrying. The result then counts the writes, and a conflict has status 409.",
            List.of(Heal.values()),
            Heal::externalName);

    /** The response to a call without {@link #HEAL}. */
    private record Done(
            int code,
            String message,
            boolean data,
            @Nullable String warning) {}

    private interface Write {
        /** {@code md5} is that of the interim text; null for the condition of the caller. */
        CompletionStage<@Nullable Void> start(@Nullable String md5, String message);
    }

    private final ConfigCalls calls;
    private final ConfigOperator configuration;
    private final Encryption encryption;
    private final Healing healing;

    Rollbacks(ConfigCalls calls, Healing healing) {
        this.calls = calls;
        this.configuration = calls.configuration();
        this.encryption = configuration.encryption();
        this.healing = healing;
    }

    /** Adds the parameter to an operation. Only the calls that have it go to {@code healing}. */
    static Operation offer(Operation plain, Handler healing) {
        Handler handler =
                call -> (call.params().get(HEAL) == null ? plain.handler() : RollbackRoutes.withConflicts(healing))
                        .handle(call);
        return plain.handledBy(handler).params(HEAL).returns(Writes.class);
    }

    /** Adds the parameter to an operation that heals without it too. */
    static Operation healing(Operation operation) {
        return operation
                .handledBy(RollbackRoutes.withConflicts(operation.handler()))
                .params(HEAL)
                .returns(Writes.class);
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
        ConfigKey key = caughtUp(call);
        long id = call.params().get(RollbackRoutes.VERSION);
        Precondition.Exact expected = RollbackRoutes.expectedMd5(call);
        Origin origin = call.origin();
        ConfigVersion version = configuration.history().restorable(key, id);
        Write write = (md5, message) -> configuration
                .history()
                .rollBack(origin, version, md5 == null ? expected : new Precondition.Md5(md5), message);
        Step step = restoration(version);
        // Unlike that of the other writes, this condition also says whether the entry exists.
        boolean conflicts = !expected.holdsFor(configuration.get(key));
        return run(call, new OneText(call, key, "", key + " version=" + id, write), conflicts ? null : step);
    }

    Step restoration(ConfigVersion version) {
        ConfigKey key = version.key();
        ConfigEntry present = configuration.get(key);
        return new Step(key, md5(present), "", Interim.of(encryption, key, present, version.entry()), false);
    }

    Response publish(HttpCall call) {
        ConfigCalls.refuseVariants(call, "none of them beside heal");
        ConfigKey key = caughtUp(call);
        Draft draft = ConfigCalls.draft(call);
        configuration.checks().check(draft);
        Origin origin = call.origin();
        Precondition.Cas expected = ConfigCalls.casMd5(call);
        Write write = (md5, message) -> configuration.publish(
                origin, key, draft.withMessage(message), md5 == null ? expected : new Precondition.Md5OrAbsent(md5));
        return run(call, new OneText(call, key, "", key.toString(), write), publication(heal(call), key, draft));
    }

    /** Returns null if a valid draft is no way back. */
    @Nullable
    Step publication(Heal heal, ConfigKey key, Draft draft) {
        String md5 = ConfigOperator.md5(Objects.requireNonNull(draft.text()));
        // The MD5 of an encrypted version does not tell.
        boolean goesBack = heal == Heal.ALWAYS
                || configuration.history().versions(key).stream()
                        .map(ConfigVersion::entry)
                        .anyMatch(each -> each.md5().equals(md5)
                                || !each.encryptedDataKey().isEmpty());
        ConfigEntry present = configuration.get(key);
        return goesBack ? new Step(key, md5(present), "", Interim.of(encryption, key, present, draft), false) : null;
    }

    Response remove(HttpCall call) {
        ConfigCalls.refuseVariants(call, "none of them beside heal");
        ConfigKey key = caughtUp(call);
        Origin origin = call.origin();
        Precondition.Cas expected = ConfigCalls.casMd5(call);
        Write write = (md5, message) ->
                configuration.remove(origin, key, md5 == null ? expected : new Precondition.Md5OrAbsent(md5), message);
        return run(call, new OneText(call, key, "", key.toString(), write), removal(heal(call), key));
    }

    /** Returns null for an absent entry. */
    @Nullable
    Step removal(Heal heal, ConfigKey key) {
        ConfigEntry present = configuration.get(key);
        if (present == null) {
            return null;
        }
        // The placeholder takes the values from healthy applications too, so a guess must not decide on it.
        Interim interim = heal == Heal.ALWAYS ? Interim.placeholder(encryption, key, present) : Interim.NOT_ASKED;
        return new Step(key, present.md5(), "", interim, true);
    }

    Response stop(HttpCall call, String name) {
        ConfigKey key = caughtUp(call);
        Origin origin = call.origin();
        Precondition.Cas expected = ConfigCalls.casMd5(call);
        Write write = (md5, message) -> configuration
                .gray()
                .stop(origin, key, name, md5 == null ? expected : new Precondition.Md5OrAbsent(md5), message);
        OneText way = new OneText(call, key, name, key + " grayName=" + name, write);
        ConfigEntry present = way.stored();
        if (present == null) {
            return run(call, way, null);
        }
        ConfigEntry base = configuration.get(key);
        Interim interim = base != null
                ? Interim.of(encryption, key, present, base)
                : heal(call) == Heal.ALWAYS ? Interim.placeholder(encryption, key, present) : Interim.NOT_ASKED;
        return run(call, way, new Step(key, present.md5(), name, interim, base == null));
    }

    private static Heal heal(HttpCall call) {
        return Objects.requireNonNullElse(call.params().get(HEAL), Heal.ALWAYS);
    }

    static String md5(@Nullable ConfigEntry entry) {
        return entry == null ? "" : entry.md5();
    }

    private ConfigKey caughtUp(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        call.await(configuration.catchUp());
        return key;
    }

    /** Without a step, or if the caller's condition fails, there is nothing to heal. */
    private Response run(HttpCall call, OneText way, @Nullable Step step) {
        boolean conflicts = !ConfigCalls.casMd5(call).holdsFor(way.stored());
        return healing.run(call, heal(call), step == null || conflicts ? List.of() : List.of(step), way);
    }

    /** {@code release} is empty for the base text, and {@code subject} is audited. */
    private final class OneText implements Healing.WayBack {
        private final HttpCall call;
        private final ConfigKey key;
        private final String release;
        private final String subject;
        private final Write write;

        // The call has ended by the time of the second write.
        private final String message;
        private final boolean counts;
        private final Consumer<String> auditor;

        OneText(HttpCall call, ConfigKey key, String release, String subject, Write write) {
            this.call = call;
            this.key = key;
            this.release = release;
            this.subject = subject;
            this.write = write;
            this.message = call.params().get(ConfigCalls.MESSAGE);
            this.counts = call.params().get(HEAL) != null;
            this.auditor = calls.auditor(call);
        }

        @Nullable
        ConfigEntry stored() {
            GrayRelease gray = release.isEmpty() ? null : configuration.release(key, release);
            return release.isEmpty() ? configuration.get(key) : gray == null ? null : gray.entry();
        }

        @Override
        public void once() {
            boolean finishes =
                    heal(call) == Heal.ALWAYS && configuration.history().isUnfinished(key, release);
            calls.await(call, subject, write.start(null, finishes ? Heal.message(2, message) : message));
        }

        @Override
        public Map<ConfigKey, String> first(List<Step> steps) {
            Draft draft = Objects.requireNonNull(steps.get(0).interim().draft()).withMessage(Heal.message(1, message));
            String md5 = steps.get(0).md5();
            Precondition.Cas replaced = md5.isEmpty() ? Precondition.ABSENT : new Precondition.Md5OrAbsent(md5);
            calls.await(
                    call,
                    subject + " " + Heal.message(1, ""),
                    release.isEmpty()
                            ? configuration.publish(call.origin(), key, draft, replaced)
                            : configuration.gray().publish(call.origin(), key, release, null, draft, replaced));
            ConfigEntry now = stored();
            // If somebody else has written since, the second write fails on its condition.
            boolean ours = now != null && Objects.equals(encryption.readable(key, now), draft.text());
            return Map.of(key, ours ? md5(now) : "replaced");
        }

        @Override
        public CompletionStage<@Nullable Void> second(Map<ConfigKey, String> md5s) {
            // A publication would pass its condition, and undo a deletion.
            if (stored() == null) {
                throw Fault.CONFLICT.error(ErrorCode.ILLEGAL_STATE, WriteChecks.CAS_FAILED);
            }
            return WriteOutcomes.audited(
                    write.start(Objects.requireNonNull(md5s.get(key)), Heal.message(2, message)),
                    subject + " " + Heal.message(2, ""),
                    auditor);
        }

        @Override
        public Response response(Writes writes) {
            return counts
                    ? RecordJson.success(writes)
                    : RecordJson.bare(new Done(0, "success", true, writes.warning()));
        }
    }
}
