package io.registry.server.core.config;

import io.registry.server.core.config.ChangeSet.Item;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.Fault.Note;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.ForcedRefresh;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.core.persistent.ConfigCommand.ChangeConfigs;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Plans the writes that take a change back: the change set of an undo, and whether a write {@linkplain ForcedRefreshes forces a
 * refresh}. Call it after {@link ConfigOperator#catchUp}.
 *
 * <p><b>Threading</b>: thread-safe; blocks only where its caller's question for listeners does.
 */
public record Rollbacks(PersistentStore store, ConfigOperator configuration) {

    /** With the id, the message of an undo that was given none. */
    public static final String UNDO_OF = "undo of ";

    private static final int NAMES_MAX = 5;

    /** What clients get before and after a write. Null stands for no content. */
    public record Transition(
            ConfigKey key,
            @Nullable ConfigEntry before,
            @Nullable ConfigEntry after) {}

    /** {@code warning} says why an application may keep its values. */
    public record RefreshPlan(
            ForcedRefresh refresh, @Nullable Note warning) {}

    /**
     * Plans the undo of a change set. It leaves alone an entry that is as it was before the set, so it can be repeated.
     *
     * @param changes as {@link HistoryOperator#changeSet} returns them
     */
    public ChangeSet undo(String id, List<ConfigVersion> changes, String message) {
        int entries = Objects.requireNonNull(changes.get(0).changeSet()).entries();
        if (entries > ChangeSet.ENTRIES_MAX) {
            throw Fault.TOO_MUCH_AT_ONCE.error("id: " + id + ", a rewind of " + entries + " entries (expected: at most "
                    + ChangeSet.ENTRIES_MAX + " for an undo; rewind to "
                    + Instant.ofEpochMilli(changes.get(0).atMillis() - 1) + " instead, which is atMillis="
                    + (changes.get(0).atMillis() - 1) + ")");
        }
        if (changes.size() < entries) {
            throw Fault.SET_INCOMPLETE.error("change set " + id + ": the history has only " + changes.size()
                    + " of its " + entries + " versions (expected: all; roll the entries back one by one)");
        }
        List<Item> items = new ArrayList<>();
        List<ConfigKey> changed = new ArrayList<>();
        for (ConfigVersion change : changes) {
            ConfigTexts present = configuration.texts(change.key());
            boolean created = change.change() == ConfigVersion.Change.CREATED;
            // A deletion would end the releases that have been started since.
            if (!mayUndo(change, present.plain()) || created && !present.gray().isEmpty()) {
                changed.add(change.key());
            }
            Precondition condition = Precondition.of(present.plain());
            items.add(created ? Item.delete(change.key(), condition) : Item.restore(condition, change));
        }
        if (!changed.isEmpty()) {
            throw Fault.CHANGED_SINCE_SET.error(
                    names(changed) + ": changed since the change set " + id
                            + " (expected: the later changes undone first); nothing was changed",
                    names(changed));
        }
        return new ChangeSet(items, message.isEmpty() ? UNDO_OF + id : message, WriteAction.UNDO);
    }

    /** Returns whether an entry is as the change has left it, or as it was before. */
    private boolean mayUndo(ConfigVersion change, @Nullable ConfigEntry present) {
        if (present == null) {
            return change.change() != ConfigVersion.Change.UPDATED;
        }
        if (change.change() != ConfigVersion.Change.UPDATED || present.hasContentOf(change.entry())) {
            return present.hasContentOf(change.entry());
        }
        ConfigVersion next = configuration.history().next(change);
        return next == null || present.hasContentOf(next.entry());
    }

    public List<Transition> transitions(ChangeConfigs command) {
        PersistentState state = store.state();
        return command.steps().stream()
                .map(step -> new Transition(
                        step.key(), state.configuration().get(step.key()), step.content(state, command.context())))
                .toList();
    }

    /**
     * Decides whether a write forces a refresh, and warns where it cannot.
     *
     * @param listened tells for some entries whether they have a listener of the kind that {@code heal} is about. That
     *     takes a call to all members, so it is asked only if the answer matters
     */
    public RefreshPlan refresh(
            Heal heal, List<Transition> transitions, Function<List<ConfigKey>, Predicate<ConfigKey>> listened) {
        Map<ConfigKey, @Nullable Note> asked = new LinkedHashMap<>();
        for (Transition each : transitions) {
            ConfigEntry content = each.after() == null ? each.before() : each.after();
            if (content != null && (heal == Heal.ALWAYS || goesBack(each))) {
                Note obstacle = heal == Heal.RETRYING && each.after() == null
                        ? Fault.CANNOT_HEAL_DELETION.note(
                                "only a deletion with --heal or heal=always takes values back")
                        : obstacle(each.key(), content);
                if (heal == Heal.RETRYING || obstacle != null) {
                    asked.put(each.key(), obstacle);
                }
            }
        }
        if (!asked.isEmpty()) {
            asked.keySet().removeIf(listened.apply(List.copyOf(asked.keySet())).negate());
        }
        Map<Note, List<ConfigKey>> unhealed = new LinkedHashMap<>();
        asked.forEach((key, obstacle) -> {
            if (obstacle != null) {
                unhealed.computeIfAbsent(obstacle, any -> new ArrayList<>()).add(key);
            }
        });
        // A placeholder takes the values from healthy applications too, so the guess that one is retrying must not
        // decide on it.
        ForcedRefresh refresh = heal == Heal.ALWAYS && isFinalized()
                ? ForcedRefresh.ALL
                : asked.containsValue(null) ? ForcedRefresh.CONTENTS : ForcedRefresh.NONE;
        return new RefreshPlan(
                refresh,
                Note.join(unhealed.entrySet().stream()
                        .map(each -> warning(each.getValue(), each.getKey()))
                        .toList()));
    }

    /** The MD5 of an encrypted version does not tell. */
    private boolean goesBack(Transition transition) {
        ConfigEntry after = transition.after();
        return after == null
                || store.state().history().versions(transition.key()).stream()
                        .map(ConfigVersion::entry)
                        .anyMatch(each -> each.md5().equals(after.md5())
                                || !each.encryptedDataKey().isEmpty());
    }

    private @Nullable Note obstacle(ConfigKey key, ConfigEntry content) {
        return isFinalized()
                ? configuration.refreshes().obstacle(key, content)
                : Fault.NOT_FINALIZED.note(
                        FeatureLevel.lacking("healing", FeatureLevel.VERSION_2_1, FeatureLevel.of(store.state())));
    }

    /** A member of 2.0.0 cannot read a command that forces a refresh. This goes in 2.2.0. */
    private boolean isFinalized() {
        return FeatureLevel.allows(store.state(), FeatureLevel.VERSION_2_1);
    }

    private static Note warning(List<ConfigKey> keys, Note obstacle) {
        return new Note(
                names(keys) + ": may not reach a Nacos client whose refresh has failed: " + obstacle.text(),
                Fault.NOT_HEALED.with(names(keys)) + " " + obstacle.fault());
    }

    private static String names(List<ConfigKey> keys) {
        return keys.stream()
                .limit(NAMES_MAX)
                .map(key -> key.group() + "/" + key.dataId())
                .collect(Collectors.joining(
                        ", ", "", keys.size() > NAMES_MAX ? " and " + (keys.size() - NAMES_MAX) + " more" : ""));
    }
}
