package io.registry.server.core.config;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ChangeSet.Action;
import io.registry.server.core.config.ChangeSet.Item;
import io.registry.server.core.config.ChangeSet.Outcome;
import io.registry.server.core.config.ChangeSet.Result;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ChangeSetMark;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ForcedRefresh;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand.ChangeConfigs;
import io.registry.server.core.persistent.ConfigStep;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks change sets against one state, and writes each as one command that holds only if its entries are still the same.
 *
 * <p><b>Threading</b>: thread-safe. {@link #check} blocks, as the check of a text does.
 */
public final class ChangeSets {

    private static final Pattern MD5 = Pattern.compile("[0-9a-f]{32}");

    /**
     * A set that has been checked.
     *
     * @param result what {@link #apply} gives, unless another write comes between
     * @param command has a step for each item that is not at fault
     */
    public record Checked(Result result, ChangeConfigs command) {

        public List<Outcome> outcomes() {
            return result.outcomes();
        }

        public Checked forcing(ForcedRefresh refresh) {
            return new Checked(
                    result, new ChangeConfigs(command.steps(), command.context().forcing(refresh)));
        }
    }

    private final PersistentStore store;
    private final PersistentLog log;
    private final LongSupplier ids;
    private final WriteChecks checks;
    private final HistoryOperator history;

    ChangeSets(
            PersistentStore store, PersistentLog log, LongSupplier ids, WriteChecks checks, HistoryOperator history) {
        this.store = store;
        this.log = log;
        this.ids = ids;
        this.checks = checks;
        this.history = history;
    }

    /** Like the other form, for a caller that may change all entries. */
    public Checked check(Origin origin, ChangeSet set) {
        return check(origin, set, key -> {});
    }

    /**
     * Judges each item, and writes nothing. Call it after {@link PersistentLog#catchUp}.
     *
     * @param denial throws {@code FORBIDDEN} if the caller may not have an entry in the set
     * @throws RegistryException for a fault of the whole set, such as too many bytes or new entries
     */
    public Checked check(Origin origin, ChangeSet set, Consumer<ConfigKey> denial) {
        PersistentState state = store.state();
        WriteContext context = history.context(origin, set.message(), set.action());
        List<ConfigStep> steps = new ArrayList<>();
        List<Outcome> outcomes = new ArrayList<>();
        for (Item item : set.items()) {
            ConfigKey key = item.key();
            try {
                ConfigNames.key(key.namespace(), key.group(), key.dataId());
                denial.accept(key);
                ConfigStep step = step(item, state);
                steps.add(step);
                outcomes.add(outcome(key, state, step.content(state, context)));
            } catch (RegistryException e) {
                outcomes.add(new Outcome(key, fault(key, e), null, e.getMessage(), Fault.of(e)));
            }
        }
        checkBytes(steps);
        checks.checkRoom(count(outcomes, Action.CREATED) - count(outcomes, Action.DELETED));
        boolean hasId = steps.size() == outcomes.size() && outcomes.stream().anyMatch(Outcome::changes);
        Result result = new Result(hasId ? ChangeSetMark.idOf(context.writeId()) : null, outcomes);
        return new Checked(result, new ChangeConfigs(steps, context));
    }

    private ConfigStep step(Item item, PersistentState state) {
        ConfigKey key = item.key();
        ConfigEntry before = state.configuration().get(key);
        ConfigStep step = item.draft() == null
                ? history.step(state, key, before, item.version())
                : ConfigStep.of(key, before, checks.checked(key, item.draft(), before, ""), ids.getAsLong(), 0);
        checkExpected(item.condition(), before);
        Long millis = item.expectedMillis();
        if (millis != null && (before == null || before.changedMillis() != millis)) {
            throw conflict("changed since", "the modifyTime " + millis);
        }
        return step;
    }

    /** The error does not give the present MD5, since the caller need not be allowed to read the entry. */
    private static void checkExpected(Precondition condition, @Nullable ConfigEntry present) {
        if (condition.holdsFor(present)) {
            return;
        }
        if (condition instanceof Precondition.Md5 exact) {
            if (!MD5.matcher(exact.md5()).matches()) {
                throw Fault.badParameter(
                        "expectedMd5",
                        UntrustedText.sanitize(exact.md5()),
                        "32 lower-case hexadecimal digits, or empty for none");
            }
            throw conflict(present == null ? "absent" : "has another text", "the MD5 " + exact.md5());
        }
        throw condition instanceof Precondition.Absent
                ? conflict("exists", "absent")
                : conflict("has another text", "that of casMd5");
    }

    private static RegistryException conflict(String found, String expected) {
        return Fault.CONFLICT.error(found + " (expected: " + expected + ")");
    }

    private static Outcome outcome(ConfigKey key, PersistentState state, @Nullable ConfigEntry after) {
        if (after == null) {
            return new Outcome(key, state.texts(key).isAbsent() ? Action.UNCHANGED : Action.DELETED, null, null, "");
        }
        ConfigEntry before = state.configuration().get(key);
        Action action =
                before == null ? Action.CREATED : after.hasContentOf(before) ? Action.UNCHANGED : Action.UPDATED;
        return new Outcome(key, action, after.md5(), null, "");
    }

    /** Throws if the error may be the server's, as when it has no time to check the text. */
    private static Action fault(ConfigKey key, RegistryException e) {
        return switch (e.code()) {
            case FORBIDDEN -> Action.DENIED;
            case INVALID_PARAMETER, MISSING_PARAMETER -> Action.INVALID;
            case ILLEGAL_STATE -> Action.CONFLICT;
            default -> throw Fault.at(key.toString(), e, key + ": " + e.getMessage());
        };
    }

    private static void checkBytes(List<ConfigStep> steps) {
        long bytes = steps.stream()
                .flatMap(step -> Stream.ofNullable(step.edit()))
                .mapToLong(edit -> edit.text().getBytes(StandardCharsets.UTF_8).length)
                .sum();
        if (steps.size() > 1 && bytes > ChangeSet.BYTES_MAX) {
            throw Fault.TOO_MUCH_AT_ONCE.refusal(
                    "entries", "texts of " + bytes + " bytes", "at most " + ChangeSet.BYTES_MAX + " in one change set");
        }
    }

    private static int count(List<Outcome> outcomes, Action action) {
        return (int) outcomes.stream().filter(each -> each.action() == action).count();
    }

    /** Throws {@code OVER_LIMIT} if {@link #apply} would find the persistent state full. */
    public void checkRoom(Checked checked) {
        log.checkRoom(checked.command());
    }

    /**
     * Writes a set, unless an item is at fault or its entry has changed since the check.
     *
     * @throws RegistryException as a publication does
     */
    public CompletionStage<Result> apply(Checked checked) {
        if (checked.result().isRefused()) {
            return CompletableFuture.completedFuture(checked.result());
        }
        return log.propose(checked.command())
                .thenApply(done -> done == CommandResult.DONE ? checked.result() : overtaken(checked));
    }

    /** An entry that was created and deleted again leaves no trace of the conflict, so then all are named. */
    private Result overtaken(Checked checked) {
        PersistentState state = store.state();
        List<ConfigStep> steps = checked.command().steps();
        boolean traceless = steps.stream().allMatch(step -> step.fits(state));
        List<Outcome> outcomes = new ArrayList<>(checked.outcomes());
        for (int i = 0; i < steps.size(); i++) {
            if (traceless || !steps.get(i).fits(state)) {
                String error = (traceless ? "may have been " : "")
                        + "changed by another write during this call (expected: no change)";
                outcomes.set(i, new Outcome(steps.get(i).key(), Action.CONFLICT, null, error, Fault.CONFLICT.with()));
            }
        }
        return new Result(null, outcomes);
    }
}
