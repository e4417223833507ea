package io.registry.server.core.persistent;

import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Losses;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.pcollections.TreePMap;

/**
 * The commands that change the {@link Losses}.
 *
 * @see LossStorage
 */
public sealed interface LossCommand extends PersistentCommand {

    @Override
    default int featureLevel() {
        return FeatureLevel.VERSION_2_1;
    }

    /** Marks have a bound of their own, and a full state must not cost an application its last copy. */
    @Override
    default boolean ignoresSizeLimit() {
        return true;
    }

    /** Marks entries as lost, except those that a write has overtaken. */
    record MarkLost(Map<ConfigKey, Losses.Mark> marks) implements LossCommand {
        public MarkLost {
            marks = TreePMap.from(marks);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            marks.forEach((key, mark) -> {
                for (String md5 : mark.md5s()) {
                    Losses losses = editor.state().losses();
                    Losses.Mark known = losses.marks().get(key);
                    if (editor.state().isUnexplained(key, md5)
                            && (known != null || losses.marks().size() < Losses.ENTRIES_MAX)) {
                        editor.setLosses(losses.with(
                                key, known == null ? new Losses.Mark(mark.atMillis(), md5) : known.plus(Set.of(md5))));
                    }
                }
            });
            return PersistentChange.ELSEWHERE;
        }
    }

    /** Comes before and after the restore of another cluster's backup. It removes the marks that the backup has repaired. */
    record BeginRecovery(long atMillis) implements LossCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            editor.setLosses(editor.state().losses().restoredAt(atMillis));
            PersistentState state = editor.state();
            return unmark(
                    editor,
                    mark -> mark.getValue().md5s().stream()
                            .allMatch(md5 ->
                                    state.texts(mark.getKey()).has(md5) || !state.isUnexplained(mark.getKey(), md5)));
        }
    }

    /** Ends the recovery, unless a later restore has begun another. The marks stay. */
    record EndRecovery(long restoredMillis) implements LossCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().losses().restoredMillis() == restoredMillis
                    ? editor.endRecovery()
                    : editor.conflict();
        }
    }

    /** Ends the recovery and removes all marks, so that their listeners get what is stored. */
    record AcceptLosses() implements LossCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            editor.endRecovery();
            return unmark(editor, mark -> true);
        }
    }

    private static PersistentChange unmark(StateEditor editor, Predicate<Map.Entry<ConfigKey, Losses.Mark>> repaired) {
        PersistentState before = editor.state();
        List<ConfigKey> keys = before.losses().marks().entrySet().stream()
                .filter(repaired)
                .map(Map.Entry::getKey)
                .toList();
        keys.forEach(key -> editor.setLosses(editor.state().losses().with(key, null)));
        return PersistentChange.of(keys.stream()
                .map(key -> new ConfigChange(before.texts(key), editor.state().texts(key)))
                .toList());
    }
}
