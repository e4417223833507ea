package io.registry.server.core.config;

import io.registry.api.error.RegistryException;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.ForcedRefresh;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayReleases;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Starts, changes and ends gray releases. A write fails like a publication if an expected MD5 differs.
 *
 * <p><b>Threading</b>: thread-safe; blocks only where the {@link TextCheck} does.
 */
public final class GrayOperator {

    /** The cause of the refusal of one release too many, for which Nacos has a code of its own. */
    public static final class TooManyReleases extends Exception {
        private static final long serialVersionUID = 1L;
    }

    private final PersistentStore store;
    private final PersistentLog log;
    private final BooleanSupplier complete;
    private final WriteChecks checks;
    private final HistoryOperator history;

    GrayOperator(
            PersistentStore store,
            PersistentLog log,
            BooleanSupplier complete,
            WriteChecks checks,
            HistoryOperator history) {
        this.store = store;
        this.log = log;
        this.complete = complete;
        this.checks = checks;
        this.history = history;
    }

    /**
     * Returns the releases of a namespace, by entry and then by precedence.
     *
     * @throws RegistryException {@code NO_LEADER} if this member has not caught up
     */
    public List<Map.Entry<ConfigKey, GrayRelease>> within(String namespace) {
        Completeness.check(complete.getAsBoolean(), "the gray releases of a namespace");
        return store.state().gray().within(ConfigNames.namespace(namespace));
    }

    /** Returns a release's text for each entry that has no base text. Fails like {@link #within}. */
    public SortedMap<ConfigKey, ConfigEntry> withoutBase() {
        Completeness.check(complete.getAsBoolean(), "the gray releases");
        PersistentState state = store.state();
        return TreePMap.from(state.gray()
                .all()
                .filter(each -> !state.configuration().containsKey(each.getKey()))
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().entry(), (first, next) -> first)));
    }

    /**
     * Starts or changes a release. Its type is that of the entry, if there is one.
     *
     * @param rule null to keep that of the release; likewise {@code draft.text()}
     * @param condition on the release
     * @return fails with {@code NOT_FOUND} if something is to be kept and the release does not exist
     */
    public CompletionStage<@Nullable Void> publish(
            Origin origin,
            ConfigKey key,
            String name,
            @Nullable GrayRule rule,
            Draft draft,
            Precondition.Cas condition) {
        GrayRules.name(name);
        ConfigTexts texts = store.state().texts(key);
        ConfigEdit edit = draft.text() == null ? null : checks.admit(List.of(draft), () -> checked(texts, name, draft));
        GrayRelease present = texts.gray().named(name);
        if (edit != null && present == null) {
            checks.admit(1);
        }
        boolean widens = present != null
                && rule != null
                && !rule.equals(present.rule())
                && (edit == null || edit.md5().equals(present.entry().md5()));
        WriteContext context = history.context(origin, draft.message(), widens ? WriteAction.WIDEN : WriteAction.NONE);
        return log.propose(new ConfigCommand.PublishGray(key, name, rule, edit, condition, context))
                .thenAccept(result -> {
                    if (result == CommandResult.CONFLICT
                            && (condition instanceof Precondition.Any
                                    || store.state().gray().of(key).isFullFor(name))) {
                        RegistryException refusal = Fault.RELEASES_FULL.refusal(
                                "gray releases of " + key,
                                name + " would be one more",
                                "at most " + GrayReleases.MAX + "; stop or promote one",
                                GrayReleases.MAX);
                        refusal.initCause(new TooManyReleases());
                        throw refusal;
                    }
                    checkDone(result, key, name);
                });
    }

    /** Starts or changes a release as Nacos's calls do, which always give rule and text. */
    public CompletionStage<@Nullable Void> publish(
            Origin origin, ConfigKey key, GrayRule rule, Draft draft, Precondition.Cas condition) {
        if (draft.text() == null) {
            checks.check(draft);
        }
        return publish(origin, key, rule.name(), rule, draft, condition);
    }

    private ConfigEdit checked(ConfigTexts texts, String name, Draft draft) {
        ConfigEntry plain = texts.plain();
        GrayRelease present = texts.gray().named(name);
        ConfigEntry before = present == null ? plain : present.entry();
        if (plain == null) {
            return checks.checked(texts.key(), draft, before, "");
        }
        String asked = draft.type() == null ? null : Drafts.type(draft.type());
        // Clients send the plain type when their caller has named none, so it contradicts no other.
        String type = asked == null || asked.equals(ConfigEdit.PLAIN_TEXT) ? plain.type() : asked;
        if (!type.equals(plain.type()) && !plain.type().equals(ConfigEdit.PLAIN_TEXT)) {
            throw Fault.badParameter("type", asked, plain.type() + ", since a gray release has the type of its entry");
        }
        return checks.checked(texts.key(), draft.withType(type), before, "");
    }

    /**
     * Ends a release, so that its clients get what they would get without it.
     *
     * @param condition on the release
     * @return fails with {@code NOT_FOUND} if the release does not exist
     */
    public CompletionStage<@Nullable Void> stop(
            Origin origin,
            ConfigKey key,
            String name,
            Precondition.Cas condition,
            String message,
            ForcedRefresh refresh) {
        WriteContext context =
                history.context(origin, message, WriteAction.STOP).forcing(refresh);
        return log.propose(new ConfigCommand.StopGray(key, GrayRules.name(name), condition, context))
                .thenAccept(result -> checkDone(result, key, name));
    }

    /** Ends the first of some releases that exists, as Nacos's calls do. */
    public CompletionStage<@Nullable Void> stopIfPresent(
            Origin origin, ConfigKey key, List<String> names, Precondition.Cas condition, String message) {
        return log.whenCurrent(() -> {
                    GrayReleases releases = store.state().gray().of(key);
                    String name = names.stream()
                            .filter(each -> releases.named(each) != null)
                            .findFirst()
                            .orElse(names.get(0));
                    return log.propose(new ConfigCommand.StopGray(
                            key, name, condition, history.context(origin, message, WriteAction.STOP)));
                })
                .thenAccept(WriteChecks::checkNoConflict);
    }

    /**
     * Makes the text of a release everybody's, and ends the release. With the release's MD5, a repetition succeeds too.
     *
     * @param ofBase without a condition, the base content must be the one with which the release began
     * @return fails with {@code NOT_FOUND} if the release does not exist
     */
    public CompletionStage<@Nullable Void> promote(
            Origin origin,
            ConfigKey key,
            String name,
            Precondition.Cas ofRelease,
            Precondition.Exact ofBase,
            String message) {
        GrayRules.name(name);
        WriteContext context = history.context(origin, message, WriteAction.PROMOTE);
        return log.whenCurrent(() -> {
                    PersistentState state = store.state();
                    ConfigTexts texts = state.texts(key);
                    GrayRelease release = texts.gray().named(name);
                    if (release == null) {
                        return CompletableFuture.completedFuture(CommandResult.ABSENT);
                    }
                    String md5 = ofRelease instanceof Precondition.Md5OrAbsent cas
                            ? cas.md5()
                            : release.entry().md5();
                    Precondition.Exact replaced =
                            ofBase instanceof Precondition.Any ? unedited(state, key, release) : ofBase;
                    var command = new ConfigCommand.PromoteGray(key, name, md5, replaced, context);
                    // The type of the entry may have changed since the text was checked.
                    ConfigEntry promoted = release.promoted(texts.plain());
                    return promoted.type().equals(release.entry().type())
                            ? log.propose(command)
                            : checks.whenWellFormed(key, promoted, () -> log.propose(command));
                })
                .thenAccept(result -> {
                    ConfigEntry plain = store.state().configuration().get(key);
                    if (result != CommandResult.ABSENT
                            || plain == null
                            || !ofRelease.equals(new Precondition.Md5OrAbsent(plain.md5()))) {
                        checkDone(result, key, name);
                    }
                });
    }

    /** Returns whether a promotion would replace a text that was written after the release began. */
    public boolean replacesEdit(ConfigKey key, GrayRelease release) {
        return replacesEdit(store.state(), key, release);
    }

    private static boolean replacesEdit(PersistentState state, ConfigKey key, GrayRelease release) {
        return release.replacesEdit(
                state.configuration().get(key), state.history().versions(key));
    }

    /** As the command's condition, the result also protects an edit that is still on its way. */
    private static Precondition.Exact unedited(PersistentState state, ConfigKey key, GrayRelease release) {
        if (replacesEdit(state, key, release)) {
            throw Fault.EDITED_SINCE_RELEASE.error(
                    key + ": edited after the release began, so nothing was promoted (expected: casMd5 with the MD5 of"
                            + " the base text, once the text of the release includes that edit)");
        }
        return Precondition.of(state.configuration().get(key));
    }

    private static void checkDone(CommandResult result, ConfigKey key, String name) {
        if (result == CommandResult.ABSENT) {
            throw Fault.NO_RELEASE.error("grayName: " + name + " (expected: a gray release of " + key + ")", name);
        }
        WriteChecks.checkNoConflict(result);
    }
}
