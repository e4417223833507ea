package io.registry.server.core.config;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayReleases;
import io.registry.server.core.model.config.GrayRule;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Starts, changes and ends gray releases. A write fails like a publication if an expected MD5 differs.
 *
 * <p><b>Threading</b>: thread-safe; blocks only where the {@link ConfigOperator.TextCheck} does.
 */
public final class GrayOperator {

    /** The cause of the refusal of one release too many, for which Nacos has a code of its own. */
    public static final class TooManyReleases extends Exception {
        private static final long serialVersionUID = 1L;
    }

    /** Asks a promotion for its default condition, like null. */
    public static final String UNEDITED = "unedited";

    private final PersistentStore store;
    private final PersistentLog log;
    private final ConfigOperator configuration;

    GrayOperator(PersistentStore store, PersistentLog log, ConfigOperator configuration) {
        this.store = store;
        this.log = log;
        this.configuration = configuration;
    }

    /**
     * Returns the releases of a namespace, by entry and then by precedence.
     *
     * @throws RegistryException {@code NO_LEADER} if this member has not caught up
     */
    public List<Map.Entry<ConfigKey, GrayRelease>> within(String namespace) {
        configuration.checkComplete("the gray releases of a namespace");
        return store.state().gray().within(ConfigNames.namespace(namespace));
    }

    /** Returns a release's text for each entry that has no base text. Fails like {@link #within}. */
    public SortedMap<ConfigKey, ConfigEntry> withoutBase() {
        configuration.checkComplete("the gray releases");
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
     * @param replaces the expected MD5 of the release's text, if it has one; empty for an unconditional write
     * @return fails with {@code NOT_FOUND} if something is to be kept and the release does not exist
     */
    public CompletionStage<@Nullable Void> publish(
            Origin origin,
            ConfigKey key,
            String name,
            @Nullable GrayRule rule,
            ConfigOperator.Draft draft,
            String replaces) {
        GrayRules.name(name);
        ConfigTexts texts = store.state().texts(key);
        ConfigEdit edit =
                draft.text() == null ? null : configuration.admit(List.of(draft), () -> checked(texts, name, draft));
        if (edit != null && texts.gray().named(name) == null) {
            configuration.admit(1);
        }
        WriteContext context = configuration.history().context(origin, draft.message());
        return log.propose(new ConfigCommand.PublishGray(
                        key, name, rule, edit, replaces.isBlank() ? null : replaces, context))
                .thenAccept(result -> {
                    if (result == CommandResult.CONFLICT
                            && (replaces.isBlank()
                                    || store.state().gray().of(key).isFullFor(name))) {
                        RegistryException refusal = Fault.RELEASES_FULL.on(
                                Drafts.invalid(
                                        "gray releases of " + key,
                                        name + " would be one more",
                                        "at most " + GrayReleases.MAX + "; stop or promote one"),
                                GrayReleases.MAX);
                        refusal.initCause(new TooManyReleases());
                        throw refusal;
                    }
                    checkDone(result, key, name);
                });
    }

    /** Starts or changes a release as Nacos's calls do, which always give rule and text. */
    public CompletionStage<@Nullable Void> publish(
            Origin origin, ConfigKey key, GrayRule rule, ConfigOperator.Draft draft, String replaces) {
        if (draft.text() == null) {
            configuration.check(draft);
        }
        return publish(origin, key, rule.name(), rule, draft, replaces);
    }

    private ConfigEdit checked(ConfigTexts texts, String name, ConfigOperator.Draft draft) {
        ConfigEntry plain = texts.plain();
        GrayRelease present = texts.gray().named(name);
        ConfigEntry before = present == null ? plain : present.entry();
        if (plain == null) {
            return configuration.checked(texts.key(), draft, before, "");
        }
        String asked = draft.type() == null ? null : Drafts.type(draft.type());
        // Clients send the plain type when their caller has named none, so it contradicts no other.
        String type = asked == null || asked.equals(ConfigEdit.PLAIN_TEXT) ? plain.type() : asked;
        if (!type.equals(plain.type()) && !plain.type().equals(ConfigEdit.PLAIN_TEXT)) {
            throw Drafts.invalid("type", asked, plain.type() + ", since a gray release has the type of its entry");
        }
        return configuration.checked(texts.key(), draft.withType(type), before, "");
    }

    /**
     * Ends a release, so that its clients get what they would get without it.
     *
     * @param grayMd5 that of the release's text; empty for an unconditional write
     * @return fails with {@code NOT_FOUND} if the release does not exist
     */
    public CompletionStage<@Nullable Void> stop(
            Origin origin, ConfigKey key, String name, String grayMd5, String message) {
        return proposeStop(origin, key, GrayRules.name(name), grayMd5, message)
                .thenAccept(result -> checkDone(result, key, name));
    }

    /** Ends the first of some releases that exists, as Nacos's calls do. */
    public CompletionStage<@Nullable Void> stopIfPresent(
            Origin origin, ConfigKey key, List<String> names, String grayMd5, String message) {
        return log.whenCurrent(() -> {
                    GrayReleases releases = store.state().gray().of(key);
                    String name = names.stream()
                            .filter(each -> releases.named(each) != null)
                            .findFirst()
                            .orElse(names.get(0));
                    return proposeStop(origin, key, name, grayMd5, message);
                })
                .thenAccept(ConfigOperator::checkNoConflict);
    }

    private CompletionStage<CommandResult> proposeStop(
            Origin origin, ConfigKey key, String name, String grayMd5, String message) {
        return log.propose(new ConfigCommand.StopGray(
                key,
                name,
                grayMd5.isBlank() ? null : grayMd5,
                configuration.history().context(origin, message)));
    }

    /**
     * Makes the text of a release everybody's, and ends the release. With {@code grayMd5}, a repetition succeeds too.
     *
     * @param grayMd5 that of the release's text; empty for the one that it has now
     * @param plainMd5 that of the plain text, or empty for an absent entry; null or {@link #UNEDITED} for the text
     *     with which the release began
     * @return fails with {@code NOT_FOUND} if the release does not exist
     */
    public CompletionStage<@Nullable Void> promote(
            Origin origin, ConfigKey key, String name, String grayMd5, @Nullable String plainMd5, String message) {
        GrayRules.name(name);
        WriteContext context = configuration.history().context(origin, message);
        return log.whenCurrent(() -> {
                    PersistentState state = store.state();
                    ConfigTexts texts = state.texts(key);
                    GrayRelease release = texts.gray().named(name);
                    if (release == null) {
                        return CompletableFuture.completedFuture(CommandResult.ABSENT);
                    }
                    String md5 = grayMd5.isBlank() ? release.entry().md5() : grayMd5;
                    String replaced =
                            plainMd5 == null || plainMd5.equals(UNEDITED) ? uneditedMd5(state, key, release) : plainMd5;
                    var command = new ConfigCommand.PromoteGray(key, name, md5, replaced, context);
                    // The type of the entry may have changed since the text was checked.
                    ConfigEntry promoted = release.promoted(texts.plain());
                    return promoted.type().equals(release.entry().type())
                            ? log.propose(command)
                            : configuration.whenWellFormed(key, promoted, () -> log.propose(command));
                })
                .thenAccept(result -> {
                    ConfigEntry plain = store.state().configuration().get(key);
                    if (result != CommandResult.ABSENT
                            || plain == null
                            || !plain.md5().equals(grayMd5)) {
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
    private static String uneditedMd5(PersistentState state, ConfigKey key, GrayRelease release) {
        if (replacesEdit(state, key, release)) {
            throw Fault.EDITED_SINCE_RELEASE.error(
                    ErrorCode.ILLEGAL_STATE,
                    key + ": edited after the release began, so nothing was promoted (expected: casMd5 with the MD5 of"
                            + " the base text, once the text of the release includes that edit)");
        }
        ConfigEntry plain = state.configuration().get(key);
        return plain == null ? "" : plain.md5();
    }

    private static void checkDone(CommandResult result, ConfigKey key, String name) {
        if (result == CommandResult.ABSENT) {
            throw Fault.NO_RELEASE.error(
                    ErrorCode.NOT_FOUND, "grayName: " + name + " (expected: a gray release of " + key + ")", name);
        }
        ConfigOperator.checkNoConflict(result);
    }
}
