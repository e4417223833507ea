package io.registry.server.core.persistent;

import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.ForcedRefresh;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayReleases;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The commands that change configuration entries, their history and their gray releases.
 *
 * @see ConfigStorage
 */
public sealed interface ConfigCommand extends PersistentCommand {

    @Override
    default boolean isSkippedWithoutEffect() {
        return true;
    }

    /** A command that records versions in the history. */
    sealed interface Versioned extends ConfigCommand {
        WriteContext context();

        @Override
        default int featureLevel() {
            return context().refresh() == ForcedRefresh.NONE
                    ? FeatureLevel.ofAction(context().action())
                    : FeatureLevel.VERSION_2_1;
        }

        /** A forced refresh reaches the members even if the content is stored already. */
        @Override
        default boolean isSkippedWithoutEffect() {
            return context().refresh() == ForcedRefresh.NONE;
        }
    }

    /** A change of one entry, or of its gray releases. */
    sealed interface OfEntry extends Versioned {
        ConfigKey key();
    }

    /** Creates or replaces a configuration entry without a version, as a restore does. */
    record PutConfig(ConfigKey key, ConfigEntry entry, Precondition.Cas condition) implements ConfigCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigEntry before = editor.state().configuration().get(key);
            if (!condition.holdsFor(before)) {
                return editor.conflict();
            }
            return editor.setConfig(key, before == null ? entry : entry.replacing(before));
        }
    }

    /** Removes a configuration entry without a version. */
    record RemoveConfig(ConfigKey key) implements ConfigCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().configuration().containsKey(key) ? editor.setConfig(key, null) : editor.absent();
        }
    }

    /**
     * Creates or edits a configuration entry, and records a version. An edit that changes nothing records none.
     *
     * @param condition must hold even if the edit changes nothing
     */
    record PublishConfig(ConfigKey key, ConfigEdit edit, Precondition.Cas condition, WriteContext context)
            implements OfEntry {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigEntry before = editor.state().configuration().get(key);
            // A client that edits the gray text which it has read must not make that everybody's.
            if (!condition.holdsFor(before)
                    || before == null
                            && condition instanceof Precondition.Md5OrAbsent cas
                            && editor.state().gray().of(key).hasText(cas.md5())) {
                return editor.conflict();
            }
            return editor.changeConfig(key, edit.applyTo(before, context), context);
        }
    }

    /** Sets the description and the tags of an existing entry, and records a version. Null keeps what is stored. */
    record DescribeConfig(
            ConfigKey key,
            @Nullable String description,
            @Nullable List<String> tags,
            WriteContext context) implements OfEntry {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigEntry before = editor.state().configuration().get(key);
            if (before == null) {
                return editor.absent();
            }
            ConfigEdit edit = new ConfigEdit(
                    before.text(), before.md5(), null, before.encryptedDataKey(), null, "", description, tags);
            return editor.alterConfig(key, edit.applyTo(before, context), context);
        }
    }

    /** Removes a configuration entry and its gray releases, and records their versions. That also repairs a lost one. */
    record DeleteConfig(ConfigKey key, Precondition.Cas condition, WriteContext context) implements OfEntry {
        public DeleteConfig(ConfigKey key, WriteContext context) {
            this(key, Precondition.ANY, context);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            if (!condition.holdsFor(editor.state().configuration().get(key))) {
                return editor.conflict();
            }
            if (editor.state().texts(key).isAbsent()) {
                editor.absent();
            }
            return editor.changeConfig(key, null, context);
        }
    }

    /** Stores the entry of one of its versions again, and records a version. Only 2.0.0 and earlier releases propose it. */
    record RollBackConfig(ConfigKey key, long versionId, Precondition.Exact condition, WriteContext context)
            implements OfEntry {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigVersion version = editor.state().history().version(versionId);
            if (version == null || !version.key().equals(key) || version.gray() != null) {
                return editor.absent();
            }
            if (!condition.holdsFor(editor.state().configuration().get(key))) {
                return editor.conflict();
            }
            return editor.changeConfig(key, version.entry(), context);
        }
    }

    /** Takes all steps of a {@link Rewind}, if that still has this token, and records a version for each. */
    record RewindNamespace(String namespace, long toMillis, String token, WriteContext context) implements Versioned {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            Rewind plan = Rewind.plan(editor.state(), namespace, toMillis, context.atMillis(), context.rules());
            if (!plan.token().equals(token)) {
                return editor.conflict();
            }
            Map<ConfigKey, @Nullable ConfigEntry> contents = new LinkedHashMap<>();
            plan.steps().forEach(step -> contents.put(step.key(), step.target()));
            return editor.changeConfigs(contents, context);
        }
    }

    /** A change set: takes all steps and records their versions, or takes none. */
    record ChangeConfigs(List<ConfigStep> steps, WriteContext context) implements Versioned {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            PersistentState state = editor.state();
            if (!steps.stream().allMatch(step -> step.fits(state))) {
                return editor.conflict();
            }
            // All are read first, since one step may push the version of another out of the history.
            Map<ConfigKey, @Nullable ConfigEntry> contents = new LinkedHashMap<>();
            steps.forEach(step -> contents.put(step.key(), step.content(state, context)));
            return editor.changeConfigs(contents, context);
        }
    }

    /** Drops versions from before a time, except the last few of each entry, and those that exceed a size. */
    record TrimHistory(long beforeMillis, long bytesMax, HistoryRules rules) implements ConfigCommand {

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            PersistentState state = editor.state();
            return editor.setHistory(state.history()
                    .trimmed(
                            beforeMillis, bytesMax, rules, state.configuration().size()));
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }
    }

    /** Drops all versions of an entry. It has an effect even without any, since the log may still hold their texts. */
    record PurgeHistory(ConfigKey key, long writeId) implements ConfigCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            editor.setHistory(editor.state().history().without(key));
            return editor.set(AdminStorage.SWITCHES, ClusterSwitches.LAST_PURGE, Long.toHexString(writeId));
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }
    }

    /** Adds a version from a backup, unless its id is taken. What happened after that backup is unknown. */
    record RestoreVersion(ConfigVersion version) implements ConfigCommand {
        @Override
        public int featureLevel() {
            return FeatureLevel.ofAction(version.action());
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigHistory history = editor.state().history();
            if (history.version(version.id()) != null) {
                return editor.conflict();
            }
            ConfigVersion shared = version.sharing(
                    version.key(), editor.state().configuration().get(version.key()));
            return editor.setHistory(history.with(history.marks().interrupted()).plus(shared));
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }
    }

    /**
     * Starts or changes a gray release, and records a version. One too many is a conflict.
     *
     * @param rule null to keep that of the release, which must then exist; likewise {@code edit}
     * @param condition on the release
     */
    record PublishGray(
            ConfigKey key,
            String name,
            @Nullable GrayRule rule,
            @Nullable ConfigEdit edit,
            Precondition.Cas condition,
            WriteContext context)
            implements OfEntry {
        @Override
        public int featureLevel() {
            return Math.max(FeatureLevel.ofGrayName(name), OfEntry.super.featureLevel());
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            GrayReleases releases = editor.state().gray().of(key);
            GrayRelease before = releases.named(name);
            if (before == null) {
                if (rule == null || edit == null) {
                    return editor.absent();
                }
                return releases.isFullFor(name)
                        ? editor.conflict()
                        : editor.changeGray(key, name, new GrayRelease(rule, edit.applyTo(null, context)), context);
            }
            if (!condition.holdsFor(before.entry())) {
                return editor.conflict();
            }
            ConfigEntry content = edit == null ? before.entry() : edit.applyTo(before.entry(), context);
            return editor.changeGray(key, name, new GrayRelease(rule == null ? before.rule() : rule, content), context);
        }
    }

    /** Ends a gray release that meets the condition, and records a version. */
    record StopGray(ConfigKey key, String name, Precondition.Cas condition, WriteContext context) implements OfEntry {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            GrayRelease release = editor.state().gray().of(key).named(name);
            if (release == null) {
                return editor.absent();
            }
            return condition.holdsFor(release.entry())
                    ? editor.forceRefresh(editor.changeGray(key, name, null, context), List.of(key), context)
                    : editor.conflict();
        }
    }

    /**
     * Makes the text of a gray release the plain one and ends the release, in one step. Records a version of each.
     *
     * @param condition on the base content
     */
    record PromoteGray(ConfigKey key, String name, String grayMd5, Precondition.Exact condition, WriteContext context)
            implements OfEntry {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            ConfigTexts texts = editor.state().texts(key);
            GrayRelease release = texts.gray().named(name);
            if (release == null) {
                return editor.absent();
            }
            ConfigEntry plain = texts.plain();
            if (!grayMd5.equals(release.entry().md5()) || !condition.holdsFor(plain)) {
                return editor.conflict();
            }
            editor.changeGray(key, name, null, context);
            return editor.changeConfig(key, release.promoted(plain), context);
        }
    }

    /** Adds a gray release from a backup, without a version. */
    record RestoreGray(ConfigKey key, GrayRelease release) implements ConfigCommand {
        @Override
        public int featureLevel() {
            return FeatureLevel.ofGrayName(release.name());
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setGray(key, editor.state().gray().of(key).with(release));
        }
    }
}
