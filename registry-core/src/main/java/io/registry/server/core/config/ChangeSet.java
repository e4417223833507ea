package io.registry.server.core.config;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteAction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes and deletions in one namespace that take effect together, or not at all.
 *
 * @param message the reason for the change, which each of its versions keeps; may be empty
 */
public record ChangeSet(List<Item> items, String message, WriteAction action) {

    /** Other writes wait while a set is stored and applied, and these limits keep that short. */
    public static final int ENTRIES_MAX = 2_500;

    /** For the texts of a set of several entries. */
    public static final int BYTES_MAX = 5 << 20;

    public ChangeSet {
        if (items.isEmpty() || items.size() > ENTRIES_MAX) {
            throw Fault.TOO_MUCH_AT_ONCE.refusal("entries", items.size(), "1 to " + ENTRIES_MAX);
        }
        Set<ConfigKey> keys = new HashSet<>();
        for (Item item : items) {
            if (!keys.add(item.key())
                    || !item.key().namespace().equals(items.get(0).key().namespace())) {
                throw Fault.badParameter(
                        "entries",
                        UntrustedText.sanitize(item.key().toString()),
                        "each once, and all in one namespace");
            }
        }
    }

    /** A set that only stores versions again is a restore. */
    public ChangeSet(List<Item> items, String message) {
        this(
                items,
                message,
                items.stream().allMatch(item -> item.version() != null) ? WriteAction.RESTORE : WriteAction.NONE);
    }

    public ChangeSet doing(WriteAction other) {
        return new ChangeSet(items, message, other);
    }

    /** Divides items, in their order, into the fewest sets that keep the limits. */
    static List<List<Item>> divide(List<Item> items) {
        List<List<Item>> sets = new ArrayList<>();
        List<Item> last = new ArrayList<>();
        long bytes = 0;
        for (Item item : items) {
            long more = bytes(item);
            if (last.isEmpty()
                    || last.size() == ENTRIES_MAX
                    || bytes + more > BYTES_MAX
                    || !last.get(0).key().namespace().equals(item.key().namespace())) {
                last = new ArrayList<>();
                sets.add(last);
                bytes = 0;
            }
            last.add(item);
            bytes += more;
        }
        return sets;
    }

    /** The labels count too, so that a set always fits into the log. Encryption pads a content and doubles it. */
    private static long bytes(Item item) {
        Draft draft = item.draft();
        if (draft == null) {
            return 0;
        }
        long content = Objects.requireNonNull(draft.text()).getBytes(StandardCharsets.UTF_8).length;
        boolean encrypts = item.key().dataId().startsWith("cipher-")
                && draft.encryptedDataKey().isEmpty();
        return (encrypts ? 2 * content + 64 : content)
                + 3L * (draft.encryptedDataKey() + draft.description() + draft.tags()).length();
    }

    /**
     * What is asked for one entry. Without a draft or a version, that is its deletion.
     *
     * @param condition judged by the check; the write then needs the entry as the check has found it
     * @param expectedMillis the time of the entry's last change, which also covers its type and labels; null for any
     */
    public record Item(
            ConfigKey key,
            Precondition condition,
            @Nullable Long expectedMillis,
            @Nullable Draft draft,
            @Nullable ConfigVersion version) {

        /** Like a publication. The draft's message is ignored. */
        public static Item put(ConfigKey key, Precondition condition, Draft draft) {
            return new Item(key, condition, null, draft, null);
        }

        public static Item delete(ConfigKey key, Precondition condition) {
            return new Item(key, condition, null, null, null);
        }

        /** Stores the entry of a version of the plain text again, unchecked like a rollback. */
        public static Item restore(Precondition condition, ConfigVersion version) {
            if (version.gray() != null) {
                throw new IllegalArgumentException("version " + version.id() + " is one of a gray release");
            }
            return new Item(version.key(), condition, null, null, version);
        }

        public Item expecting(@Nullable Long millis) {
            return new Item(key, condition, millis, draft, version);
        }
    }

    /** What happens to an entry, or why it keeps the whole set from being made. */
    public enum Action {
        CREATED,
        UPDATED,
        DELETED,
        UNCHANGED,
        DENIED,
        INVALID,
        CONFLICT
    }

    /**
     * The verdict on one item.
     *
     * @param md5 of the stored text afterwards; null if there is none, or the item is at fault
     * @param error null unless the item is at fault
     */
    public record Outcome(
            ConfigKey key,
            Action action,
            @Nullable String md5,
            @Nullable String error,
            String fault) {

        public boolean changes() {
            return error == null && action != Action.UNCHANGED;
        }
    }

    /**
     * The verdict on a set.
     *
     * @param id that of its versions; null if it is refused or changes nothing
     * @param outcomes in the order of the items
     */
    public record Result(@Nullable String id, List<Outcome> outcomes) {

        /** Returns whether an item is at fault, so that nothing changes. */
        public boolean isRefused() {
            return outcomes.stream().anyMatch(each -> each.error() != null);
        }
    }
}
