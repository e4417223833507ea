package io.registry.server.core.config;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes configuration entries, with read-your-writes consistency on one member.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
public final class ConfigOperator {

    private final PersistentStore store;
    private final PersistentLog log;
    private final BooleanSupplier complete;
    private final ConfigLimits limits;
    private final WriteChecks checks;
    private final Drafts drafts;
    private final Encryption encryption;
    private final ForcedRefreshes refreshes;
    private final HistoryOperator history;
    private final ImportedHistory imported;
    private final GrayOperator gray;
    private final ChangeSets changeSets;
    private final LostEntries lost;

    /** A change that another registry has recorded; see {@link ConfigVersion}. */
    public record PastVersion(ConfigVersion.Change change, Draft content, String user, String address, long atMillis) {}

    /** How a client's copy relates to an entry. */
    public enum Copy {
        CURRENT,
        STALE,
        /** They differ, but this member may be the one that lags. */
        UNDECIDED,
        /** The client has the content of a {@linkplain LostEntries lost} entry, and must keep it. */
        LOST
    }

    /**
     * Creates the operator.
     *
     * @param ids supplies write ids that are unique in the cluster
     * @param complete whether this member has caught up with the Raft log
     * @param cipherAes null turns off the {@link Encryption}
     */
    public ConfigOperator(
            PersistentStore store,
            PersistentLog log,
            LongSupplier wallMillis,
            LongSupplier ids,
            BooleanSupplier complete,
            ConfigLimits limits,
            TextCheck textCheck,
            @Nullable TextCipher cipherAes) {
        this.store = store;
        this.log = log;
        this.complete = complete;
        this.limits = limits;
        this.drafts = new Drafts(store, limits.textBytes());
        this.encryption = new Encryption(cipherAes, limits.textBytes());
        this.checks = new WriteChecks(store, log, limits, textCheck, encryption);
        this.refreshes = new ForcedRefreshes(encryption);
        this.history = new HistoryOperator(store, log, wallMillis, ids, complete, limits, encryption);
        this.imported = new ImportedHistory(store, log);
        this.gray = new GrayOperator(store, log, complete, checks, history);
        this.changeSets = new ChangeSets(store, log, ids, checks, history);
        this.lost = new LostEntries(store, log, wallMillis);
    }

    public int textBytesMax() {
        return limits.textBytes();
    }

    public WriteChecks checks() {
        return checks;
    }

    public Encryption encryption() {
        return encryption;
    }

    public ForcedRefreshes refreshes() {
        return refreshes;
    }

    public HistoryOperator history() {
        return history;
    }

    public GrayOperator gray() {
        return gray;
    }

    public ChangeSets changeSets() {
        return changeSets;
    }

    /**
     * Returns the plain text of an entry, or null if it does not exist in the cluster.
     *
     * @throws RegistryException {@code NO_LEADER} if it is absent and this member has not caught up: a false "not
     *     found" would make clients delete their cached copy
     */
    public @Nullable ConfigEntry get(ConfigKey key) {
        return find(key, ConfigTexts::plain);
    }

    /** Like {@link #get}, for the text that a client gets. */
    public ConfigTexts.@Nullable Served serve(ConfigKey key, GrayClient client) {
        return find(key, texts -> texts.pick(client));
    }

    /** Like {@link #get}, for a gray release. */
    public @Nullable GrayRelease release(ConfigKey key, String name) {
        return find(key, texts -> texts.gray().named(name));
    }

    /** Returns all texts of an entry. Throws {@code NO_LEADER} if this member has not caught up. */
    public ConfigTexts texts(ConfigKey key) {
        checkComplete("the gray releases of " + key);
        return store.state().texts(key);
    }

    private <T> @Nullable T find(ConfigKey key, Function<ConfigTexts, @Nullable T> part) {
        boolean caughtUp = isComplete();
        T found = part.apply(store.state().texts(key));
        Completeness.check(caughtUp || found != null, key);
        return found;
    }

    private @Nullable ConfigEntry picked(ConfigKey key, GrayClient client) {
        ConfigTexts.Served served = store.state().texts(key).pick(client);
        return served == null ? null : served.entry();
    }

    /** Returns whether this member has caught up with the Raft log. */
    public boolean isComplete() {
        return complete.getAsBoolean();
    }

    /** Throws {@code NO_LEADER} unless this member can tell that {@code what} is absent. */
    public void checkComplete(String what) {
        Completeness.check(isComplete(), what);
    }

    /**
     * Returns the keys of those ids that an entry has, in one scan.
     *
     * @throws RegistryException {@code NO_LEADER} if one is absent and this member has not caught up
     */
    public Map<Long, ConfigKey> keysOf(Set<Long> entryIds) {
        boolean caughtUp = isComplete();
        Map<Long, ConfigKey> keys = new LinkedHashMap<>();
        store.state().configuration().forEach((key, entry) -> {
            if (entryIds.contains(entry.id())) {
                keys.put(entry.id(), key);
            }
        });
        Completeness.check(caughtUp || keys.size() == entryIds.size(), "an entry by its id");
        return keys;
    }

    /**
     * Returns all entries in key order.
     *
     * @throws RegistryException {@code NO_LEADER} if there are none and this member has not caught up
     */
    public SortedMap<ConfigKey, ConfigEntry> all() {
        boolean caughtUp = isComplete();
        SortedMap<ConfigKey, ConfigEntry> all = store.state().configuration();
        if (all.isEmpty() && !caughtUp) {
            throw new RegistryException(
                    ErrorCode.NO_LEADER, "cannot list configurations: this member has not caught up with the Raft log");
        }
        return all;
    }

    /** Returns a client's MD5, or the entry's if the client has the present text in decrypted form. */
    public String storedMd5(ConfigKey key, GrayClient client, String md5) {
        ConfigEntry entry = picked(key, client);
        return entry != null && encryption.md5(key, entry).equals(md5) ? entry.md5() : md5;
    }

    public LostEntries lost() {
        return lost;
    }

    public Copy compare(ConfigKey key, GrayClient client, @Nullable String md5) {
        return compare(store.state(), key, client, md5);
    }

    /** Returns what compares a client's copies with one state, so that no change set falls between two of them. */
    public BiFunction<ConfigKey, @Nullable String, Copy> comparison(GrayClient client) {
        PersistentState state = store.state();
        return (key, md5) -> compare(state, key, client, md5);
    }

    private Copy compare(PersistentState state, ConfigKey key, GrayClient client, @Nullable String md5) {
        ConfigTexts.Served served =
                refreshes.due(key, client, md5, state.texts(key).pick(client));
        ConfigEntry entry = served == null ? null : served.entry();
        if ((entry == null ? "" : entry.md5()).equals(md5)
                || entry != null && encryption.md5(key, entry).equals(md5)) {
            return Copy.CURRENT;
        }
        boolean hasNone = md5 == null || md5.isEmpty();
        if (md5 != null && isComplete() && lost.keeps(state, key, client, md5)) {
            return Copy.LOST;
        }
        // A member that has not caught up may have stale text, which only helps a client that has none.
        return isComplete() || entry != null && hasNone ? Copy.STALE : Copy.UNDECIDED;
    }

    /**
     * Creates or edits an entry. A publication that changes nothing succeeds and adds no version.
     *
     * @return fails with {@code ILLEGAL_STATE} and {@link WriteChecks#CAS_FAILED} if the condition does not hold
     */
    public CompletionStage<@Nullable Void> publish(
            Origin origin, ConfigKey key, Draft draft, Precondition.Cas condition) {
        return publish(origin, key, draft, condition, "");
    }

    /** Like the other form, with the application for a new entry whose draft names none. */
    public CompletionStage<@Nullable Void> publish(
            Origin origin, ConfigKey key, Draft draft, Precondition.Cas condition, String defaultApplication) {
        ConfigEdit edit = checks.admitted(key, draft, defaultApplication);
        return log.propose(
                        new ConfigCommand.PublishConfig(key, edit, condition, history.context(origin, draft.message())))
                .thenAccept(WriteChecks::checkNoConflict);
    }

    /**
     * Sets the description and the tags of an entry, whatever its text is by then. Null keeps what is stored.
     *
     * @return fails with {@code NOT_FOUND} if the entry does not exist
     */
    public CompletionStage<@Nullable Void> describe(
            Origin origin, ConfigKey key, @Nullable String description, @Nullable List<String> tags, String message) {
        return log.propose(new ConfigCommand.DescribeConfig(
                        key, Drafts.description(description), Drafts.tags(tags), history.context(origin, message)))
                .thenAccept(result -> {
                    if (result == CommandResult.ABSENT) {
                        throw Fault.NO_ENTRY.error(key + ": absent (expected: an existing entry)");
                    }
                });
    }

    /**
     * Creates an entry with the history that it had in another registry. Earlier texts need not be well-formed.
     *
     * @param versions the oldest first
     * @return fails with {@code ILLEGAL_STATE} if the entry exists
     */
    public CompletionStage<@Nullable Void> createWithHistory(
            Origin origin, ConfigKey key, Draft draft, List<PastVersion> versions) {
        ConfigEdit edit = checks.admitted(key, draft, "");
        List<ImportedHistory.Version> past = versions.stream()
                .map(version -> new ImportedHistory.Version(
                        version.change(),
                        pastEdit(key, version.content()),
                        UntrustedText.sanitize(version.user()),
                        UntrustedText.sanitize(version.address()),
                        version.atMillis()))
                .toList();
        return imported.create(key, edit, past, history.context(origin, "", WriteAction.IMPORT))
                .thenAccept(result -> {
                    if (result == CommandResult.CONFLICT) {
                        throw Fault.CONFLICT.error(key + ": exists (expected: a new entry)");
                    }
                });
    }

    /** A text with a key stays as it was, even if that does not decrypt it. */
    private ConfigEdit pastEdit(ConfigKey key, Draft draft) {
        return drafts.edit(draft.encryptedDataKey().isEmpty() ? encryption.encrypt(key, draft, null) : draft, "");
    }

    /** Completes once reads show every acknowledged write. A write that depends on a read waits for this first. */
    public CompletionStage<@Nullable Void> catchUp() {
        return log.catchUp();
    }

    /** Returns the entry that {@link #publish} would store in place of {@code before}. Writes nothing. */
    public ConfigEntry preview(Origin origin, ConfigKey key, Draft draft, ConfigEntry before) {
        return drafts.edit(encryption.encrypt(key, draft, before), "").applyTo(before, history.context(origin));
    }

    /** Returns the type that a name or file extension stands for, in any case; null if it is unknown. */
    public static @Nullable String type(String nameOrExtension) {
        return Drafts.type(nameOrExtension);
    }

    /** Returns the checksum by which clients know a text. */
    public static String md5(String text) {
        return Drafts.md5(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Splits tags as clients send them, separated by commas. Throws {@link RegistryException} for far too many. */
    public static List<String> tags(String list) {
        return Drafts.splitTags(list);
    }

    /** Removes an entry. If it is {@linkplain LostEntries lost}, its listeners learn that it is deleted. */
    public CompletionStage<@Nullable Void> remove(Origin origin, ConfigKey key) {
        return remove(origin, key, Precondition.ANY, "");
    }

    /**
     * Removes an entry with its gray releases.
     *
     * @param message as in a {@link Draft}
     * @return fails like a publication if the condition does not hold
     */
    public CompletionStage<@Nullable Void> remove(
            Origin origin, ConfigKey key, Precondition.Cas condition, String message) {
        return log.propose(new ConfigCommand.DeleteConfig(key, condition, history.context(origin, message)))
                .thenAccept(WriteChecks::checkNoConflict);
    }
}
