package io.registry.server.core.config;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.event.LogSanitizer;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.ConfigEntry;
import io.registry.server.core.persistent.ConfigKey;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes configuration entries, with read-your-writes consistency on one member.
 *
 * <p><b>Threading</b>: thread-safe; never blocks.
 */
public final class ConfigOperator {

    /** The message that Nacos clients know for a failed compare-and-set. */
    public static final String CAS_FAILED = "Cas publish fail, server md5 may have changed.";

    private static final String PLAIN = "text";
    private static final Set<String> TYPES =
            Set.of(PLAIN, "json", "xml", "yaml", "properties", "html", "toml", "unset");
    private static final int ADDITION_MAX = 1_024;

    private final PersistentStore store;
    private final PersistentLog log;
    private final LongSupplier wallMillis;
    private final LongSupplier ids;
    private final BooleanSupplier complete;
    private final Limits limits;

    /**
     * An entry as submitted, before validation.
     *
     * @param text null if the request had none
     * @param type unknown types are stored as plain text
     */
    public record Draft(@Nullable String text, String type, String encryptedDataKey, String application) {}

    /** The most bytes of one text, and the most entries. Concurrent writes can exceed the latter by their number. */
    public record Limits(int textBytes, int entries) {}

    /** How a client's copy relates to an entry. */
    public enum Copy {
        CURRENT,
        STALE,
        /** They differ, but this member may be the one that lags. */
        UNDECIDED
    }

    /**
     * Creates the operator.
     *
     * @param ids supplies write ids that are unique in the cluster
     * @param complete whether this member has caught up with the Raft log
     */
    public ConfigOperator(
            PersistentStore store,
            PersistentLog log,
            LongSupplier wallMillis,
            LongSupplier ids,
            BooleanSupplier complete,
            Limits limits) {
        this.store = store;
        this.log = log;
        this.wallMillis = wallMillis;
        this.ids = ids;
        this.complete = complete;
        this.limits = limits;
    }

    /**
     * Returns an entry, or null if it does not exist in the cluster.
     *
     * @throws RegistryException {@code NO_LEADER} if it is absent and this member has not caught up: a false "not
     *     found" would make clients delete their cached copy
     */
    public @Nullable ConfigEntry get(ConfigKey key) {
        ConfigEntry entry = store.state().configuration().get(key);
        if (entry == null) {
            checkComplete(key.toString());
            // The member may have caught up since the first read.
            return store.state().configuration().get(key);
        }
        return entry;
    }

    /** Returns whether this member has caught up with the Raft log. */
    public boolean isComplete() {
        return complete.getAsBoolean();
    }

    /** Throws {@code NO_LEADER} unless this member can tell that {@code what} is absent. */
    public void checkComplete(String what) {
        if (!isComplete()) {
            throw new RegistryException(
                    ErrorCode.NO_LEADER,
                    "cannot look up " + what + ": this member has not caught up with the Raft log");
        }
    }

    /**
     * Returns all entries in key order.
     *
     * @throws RegistryException {@code NO_LEADER} if there are none and this member has not caught up
     */
    public Map<ConfigKey, ConfigEntry> all() {
        boolean caughtUp = isComplete();
        Map<ConfigKey, ConfigEntry> all = store.state().configuration();
        if (all.isEmpty() && !caughtUp) {
            throw new RegistryException(
                    ErrorCode.NO_LEADER, "cannot list configurations: this member has not caught up with the Raft log");
        }
        return all;
    }

    public Copy compare(ConfigKey key, @Nullable String md5) {
        ConfigEntry entry = store.state().configuration().get(key);
        if ((entry == null ? "" : entry.md5()).equals(md5)) {
            return Copy.CURRENT;
        }
        boolean hasNone = md5 == null || md5.isEmpty();
        // A member that has not caught up may have stale text, which only helps a client that has none.
        return isComplete() || entry != null && hasNone ? Copy.STALE : Copy.UNDECIDED;
    }

    /**
     * Creates or replaces an entry.
     *
     * @param replaces the expected MD5 of the current text; empty for an unconditional write
     * @return fails with {@code ILLEGAL_STATE} and {@link #CAS_FAILED} if the MD5 differs
     */
    public CompletionStage<@Nullable Void> publish(ConfigKey key, Draft draft, String replaces) {
        ConfigNames.key(key.namespace(), key.group(), key.dataId());
        ConfigEntry entry = entry(draft);
        if (!store.state().configuration().containsKey(key)) {
            checkRoom(1);
        }
        String condition = replaces.isBlank() ? null : replaces;
        return log.propose(new PersistentCommand.PutConfig(key, entry, condition))
                .thenAccept(result -> {
                    if (result == CommandResult.CONFLICT) {
                        throw new RegistryException(ErrorCode.ILLEGAL_STATE, CAS_FAILED);
                    }
                });
    }

    /** Completes once reads show every acknowledged write. A write that depends on a read waits for this first. */
    public CompletionStage<@Nullable Void> catchUp() {
        return log.catchUp();
    }

    /** Throws if {@link #publish} would reject the draft. */
    public void check(Draft draft) {
        var unused = entry(draft);
    }

    /** Throws {@code OVER_LIMIT} if so many new entries would be too many. */
    public void checkRoom(int more) {
        int present = store.state().configuration().size();
        if (more > 0 && present + more > limits.entries()) {
            throw new RegistryException(
                    ErrorCode.OVER_LIMIT,
                    "configuration entries: " + present + " and " + more + " more (expected: at most "
                            + limits.entries() + ")");
        }
    }

    private ConfigEntry entry(Draft draft) {
        String text = draft.text();
        if (text == null || text.isBlank()) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "content is blank : " + (text != null && text.length() > ADDITION_MAX ? "..." : text)
                            + " (expected: some text)");
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > limits.textBytes()) {
            throw new RegistryException(
                    ErrorCode.OVER_LIMIT,
                    "content: " + bytes.length + " bytes (expected: at most " + limits.textBytes() + ")");
        }
        long now = wallMillis.getAsLong();
        long id = ids.getAsLong();
        return new ConfigEntry(
                text,
                md5(bytes),
                isType(draft.type()) ? draft.type() : PLAIN,
                checked("encryptedDataKey", draft.encryptedDataKey()),
                LogSanitizer.sanitize(draft.application()),
                now,
                now,
                id);
    }

    public static boolean isType(String type) {
        return TYPES.contains(type);
    }

    private String checked(String name, String value) {
        if (value.length() > ADDITION_MAX) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    name + ": " + value.length() + " characters (expected: at most " + ADDITION_MAX + ")");
        }
        // It is sent as a header. Edits and imports bring back the keys that were stored before this rule.
        if (!value.chars().allMatch(c -> c >= ' ' && c <= '~')
                && store.state().configuration().values().stream()
                        .noneMatch(entry -> entry.encryptedDataKey().equals(value))) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER, name + ": other characters (expected: printable ASCII, as in Base64)");
        }
        return value;
    }

    /** Removes an entry if it exists. */
    public CompletionStage<@Nullable Void> remove(ConfigKey key) {
        return log.propose(new PersistentCommand.RemoveConfig(key)).thenAccept(result -> {});
    }

    private static String md5(byte[] text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(text));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has it", e);
        }
    }
}
