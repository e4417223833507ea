package io.registry.server.core.config;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checks that all writes of entries share: names, sizes, encryption, syntax, and the room for new entries.
 *
 * <p><b>Threading</b>: thread-safe; blocks only where the {@link TextCheck} does.
 */
public final class WriteChecks {

    /** The message that Nacos clients know for a failed compare-and-set. */
    public static final String CAS_FAILED = "Cas publish fail, server md5 may have changed.";

    private final PersistentStore store;
    private final PersistentLog log;
    private final ConfigLimits limits;
    private final TextCheck textCheck;
    private final Encryption encryption;
    private final Drafts drafts;

    WriteChecks(
            PersistentStore store, PersistentLog log, ConfigLimits limits, TextCheck textCheck, Encryption encryption) {
        this.store = store;
        this.log = log;
        this.limits = limits;
        this.textCheck = textCheck;
        this.encryption = encryption;
        this.drafts = new Drafts(store, limits.textBytes());
    }

    /** Runs a publication for a caller that must not block, since the check of its text may. */
    public <T> CompletionStage<T> offload(
            Draft draft, Precondition condition, Supplier<CompletionStage<T>> publication) {
        // What the caller sent is not validated yet, so any part of it may be long.
        int chars = Stream.concat(
                        Stream.of(
                                draft.text(),
                                draft.type(),
                                draft.encryptedDataKey(),
                                draft.application(),
                                draft.description(),
                                condition instanceof Precondition.Md5OrAbsent cas ? cas.md5() : null),
                        Stream.ofNullable(draft.tags()).flatMap(List::stream))
                .filter(Objects::nonNull)
                .mapToInt(String::length)
                .sum();
        return textCheck.offload(chars, publication);
    }

    /** Runs the checks of a write, and lets it count as failed if it is above a limit. A dry run does without. */
    public <T extends @Nullable Object> T admit(List<Draft> written, Supplier<T> checks) {
        if (written.stream().anyMatch(drafts::isTooLarge)) {
            log.refused(new RegistryException(ErrorCode.OVER_LIMIT, "a text is too large"));
            return checks.get();
        }
        try {
            return checks.get();
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.OVER_LIMIT) {
                log.refused(e);
            }
            throw e;
        }
    }

    /** Like {@link #checkRoom}, for a write. */
    public void admit(int more) {
        var unused = admit(List.of(), () -> {
            checkRoom(more);
            return more;
        });
    }

    ConfigEdit admitted(ConfigKey key, Draft draft, String defaultApplication) {
        ConfigEdit edit = admit(List.of(draft), () -> checked(key, draft, defaultApplication));
        if (!store.state().configuration().containsKey(key)) {
            admit(1);
        }
        return edit;
    }

    /** Refuses a write if a publication would reject its draft under any key. */
    public void check(Draft draft) {
        var unused = admit(List.of(draft), () -> drafts.edit(draft, ""));
    }

    /** Throws if a publication would reject the key, the draft or its text. */
    public void check(ConfigKey key, Draft draft) {
        var unused = checked(key, draft, "");
    }

    private ConfigEdit checked(ConfigKey key, Draft draft, String defaultApplication) {
        return checked(key, draft, store.state().configuration().get(key), defaultApplication);
    }

    ConfigEdit checked(ConfigKey key, Draft draft, @Nullable ConfigEntry before, String defaultApplication) {
        ConfigNames.key(key.namespace(), key.group(), key.dataId());
        if (before == null && ConfigNames.isDots(key)) {
            throw Fault.DOTS_AS_NAME.error(
                    "group/dataId: " + key.group() + "/" + key.dataId() + " (expected: names other than . and ..)");
        }
        ConfigEdit edit = drafts.edit(encryption.encrypt(key, draft, before), defaultApplication);
        if (edit.encryptedDataKey().isEmpty()) {
            textCheck.check(key, edit.typeAfter(before), edit.text());
        }
        return edit;
    }

    /** Runs a write once a stored text has passed the check of a publication. Does not block. */
    <T> CompletionStage<T> whenWellFormed(ConfigKey key, ConfigEntry entry, Supplier<CompletionStage<T>> write) {
        return textCheck.offload(entry.content().length(), () -> {
            if (entry.encryptedDataKey().isEmpty()) {
                textCheck.check(key, entry.type(), entry.text());
            }
            return write.get();
        });
    }

    /** Throws {@code OVER_LIMIT} if so many new entries would be too many. */
    public void checkRoom(int more) {
        limits.checkRoom(store.state().textCount(), more);
    }

    static void checkNoConflict(CommandResult result) {
        if (result == CommandResult.CONFLICT) {
            throw Fault.CONFLICT.error(CAS_FAILED);
        }
    }
}
