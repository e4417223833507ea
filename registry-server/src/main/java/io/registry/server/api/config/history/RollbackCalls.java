package io.registry.server.api.config.history;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.listeners.ListenerQueries;
import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.ChangeSet.Item;
import io.registry.server.core.config.ChangeSet.Outcome;
import io.registry.server.core.config.ChangeSets.Checked;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.config.Heal;
import io.registry.server.core.config.Rollbacks;
import io.registry.server.core.config.Rollbacks.RefreshPlan;
import io.registry.server.core.config.Rollbacks.Transition;
import io.registry.server.core.config.WriteChecks;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.Fault.Note;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls that can force Nacos's clients to refresh, which the API calls healing.
 *
 * <p><b>Threading</b>: blocks a Tomcat thread until the Raft log commits.
 */
public record RollbackCalls(ChangeSetCalls changeSets, Rollbacks plans, Listeners listeners) {

    /** See {@link ListenerQueries#ofNacosClients}. */
    public interface Listeners {
        CompletableFuture<Predicate<ConfigKey>> ofNacosClients(List<ConfigKey> keys, boolean retrying);
    }

    static final Param<Heal> HEAL = Param.choice(
            "heal",
            "Makes the write reach Nacos clients whose refresh has failed: always, or only while one is retrying. A conflict then has status 409.",
            List.of(Heal.values()),
            Heal::externalName);

    /** How often the write of one entry is planned anew because another write came between. */
    private static final int ATTEMPTS = 10;

    /** The response to a call without {@link #HEAL}. */
    private record Done(
            int code,
            String message,
            boolean data,
            @Nullable String warning) {}

    /** Adds the parameter to an operation. Only the calls that have it go to {@code healing}. */
    public static Operation offer(Operation plain, Handler healing) {
        Handler handler = call -> (call.params().get(HEAL) == null ? plain.handler() : healing).handle(call);
        return plain.handledBy(handler).params(HEAL).returns(HealingWrites.class);
    }

    /** Adds the parameter to an operation that heals without it too. */
    public static Operation healing(Operation operation) {
        return operation.params(HEAL).returns(HealingWrites.class);
    }

    /** Makes another write reject the parameter, so that its caller does not take the application for healed. */
    public static Operation refuse(Operation plain) {
        return plain.handledBy(call -> {
            call.params().refuse("none, since this call cannot heal; the calls of version 3 for one entry can", HEAL);
            return plain.handler().handle(call);
        });
    }

    private ConfigOperator configuration() {
        return plans.configuration();
    }

    RefreshPlan refresh(HttpCall call, Heal heal, List<Transition> transitions) {
        return plans.refresh(
                heal, transitions, keys -> call.await(listeners.ofNacosClients(keys, heal == Heal.RETRYING)));
    }

    /** Writes a set that has been checked with the caller's permissions. */
    Response apply(HttpCall call, Heal heal, Checked checked) {
        if (checked.result().isRefused()) {
            return ChangeSetReport.refusal(checked.result());
        }
        RefreshPlan plan = refresh(call, heal, plans.transitions(checked.command()));
        ChangeSet.Result result = call.await(changeSets.apply(
                checked.forcing(plan.refresh()), changeSets.calls().auditor(call)));
        if (result.isRefused()) {
            return ChangeSetReport.refusal(result);
        }
        ChangeSetReport report = ChangeSetReport.of(result.id(), result.outcomes());
        HealingWrites writes = writes(plan);
        return RecordJson.success(
                new ChangeSetReport(report.id(), report.entries(), writes.writes(), writes.warning(), writes.fault()));
    }

    Response rollBack(HttpCall call) {
        ConfigKey key = caughtUp(call);
        long id = call.params().get(RollbackRoutes.VERSION);
        Item item = Item.restore(
                RollbackRoutes.expectedMd5(call), configuration().history().restorable(key, id));
        return write(call, item, key + " version=" + id);
    }

    public Response publish(HttpCall call) {
        ConfigCalls.refuseVariants(call, "none of them beside heal");
        ConfigKey key = caughtUp(call);
        Draft draft = ConfigCalls.draft(call);
        configuration().checks().check(draft);
        Precondition condition = ConfigCalls.casMd5(call);
        ConfigTexts present = configuration().texts(key);
        // As in a publication without the parameter, an edit of a gray content must not become everybody's.
        if (present.plain() == null
                && condition instanceof Precondition.Md5OrAbsent cas
                && present.gray().hasText(cas.md5())) {
            throw conflict();
        }
        return write(call, Item.put(key, condition, draft), key.toString());
    }

    public Response remove(HttpCall call) {
        ConfigCalls.refuseVariants(call, "none of them beside heal");
        ConfigKey key = caughtUp(call);
        return write(call, Item.delete(key, ConfigCalls.casMd5(call)), key.toString());
    }

    /** Makes a change set of one entry, with the errors and the audit record of a single write. */
    private Response write(HttpCall call, Item item, String subject) {
        ChangeSet set = new ChangeSet(List.of(item), call.params().get(ConfigCalls.MESSAGE));
        for (int attempt = 1; ; attempt++) {
            if (!item.condition().holdsFor(configuration().get(item.key()))) {
                throw conflict();
            }
            Checked checked = configuration()
                    .checks()
                    .admit(
                            Stream.ofNullable(item.draft()).toList(),
                            () -> changeSets.sets().check(call.origin(), set));
            Outcome outcome = checked.outcomes().get(0);
            if (outcome.action() == ChangeSet.Action.INVALID) {
                throw Fault.restore(ErrorCode.INVALID_PARAMETER, String.valueOf(outcome.error()), outcome.fault());
            }
            RefreshPlan plan = refresh(call, heal(call), plans.transitions(checked.command()));
            try {
                changeSets
                        .calls()
                        .await(
                                call,
                                subject,
                                changeSets
                                        .sets()
                                        .apply(checked.forcing(plan.refresh()))
                                        .thenAccept(result -> {
                                            if (result.isRefused()) {
                                                throw conflict();
                                            }
                                        }));
                return response(call, plan);
            } catch (RegistryException e) {
                if (e.code() != ErrorCode.ILLEGAL_STATE || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    public Response stop(HttpCall call, String name) {
        ConfigKey key = caughtUp(call);
        GrayRelease release = configuration().release(key, name);
        boolean lost = configuration().texts(key).loss() != null;
        RefreshPlan plan = refresh(
                call,
                heal(call),
                release == null
                        ? List.of()
                        : List.of(new Transition(
                                key, release.entry(), configuration().get(key))));
        String message = call.params().get(ConfigCalls.MESSAGE);
        changeSets
                .calls()
                .await(
                        call,
                        key + " grayName=" + name,
                        configuration()
                                .gray()
                                .stop(call.origin(), key, name, ConfigCalls.casMd5(call), message, plan.refresh()));
        return response(call, lost ? warningOfLoss(plan, key) : plan);
    }

    /** Nobody can tell whether the release's clients have its content, or a later one that was meant for all. */
    private static RefreshPlan warningOfLoss(RefreshPlan plan, ConfigKey key) {
        Note lost = new Note(
                key + " is lost, so its listeners may keep the release's content; publish the entry, or see"
                        + " 'registry config lost'",
                Fault.STILL_LOST.with());
        return new RefreshPlan(
                plan.refresh(),
                Note.join(Stream.concat(Stream.ofNullable(plan.warning()), Stream.of(lost))
                        .toList()));
    }

    private static RegistryException conflict() {
        return Fault.CONFLICT.error(WriteChecks.CAS_FAILED);
    }

    private static Heal heal(HttpCall call) {
        return Objects.requireNonNullElse(call.params().get(HEAL), Heal.ALWAYS);
    }

    private ConfigKey caughtUp(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        call.await(configuration().catchUp());
        return key;
    }

    private static HealingWrites writes(RefreshPlan plan) {
        Note warning = plan.warning();
        return new HealingWrites(1, warning == null ? null : warning.text(), warning == null ? null : warning.fault());
    }

    private static Response response(HttpCall call, RefreshPlan plan) {
        return call.params().get(HEAL) != null
                ? RecordJson.success(writes(plan))
                : RecordJson.bare(new Done(0, "success", true, writes(plan).warning()));
    }
}
