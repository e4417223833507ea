package io.registry.server.core.model.naming;

import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Why an instance that is alive should get no calls. A record has it as a mark in the metadata, and its field {@code
 * healthy} still says only whether the instance is alive. So a heartbeat cures nothing, and a server that does not know
 * the marks, and could not keep a list from becoming empty, lists the instance as ever.
 *
 * <p>A view shows a marked instance as unhealthy. It shows the marks only while they are the sole cause, so an instance
 * that has also missed its heartbeats is not sick there.
 *
 * @param reason a stranger's text; may be empty
 */
public record Sickness(Kind kind, String reason) {

    /** Who says so. */
    public enum Kind {
        /** The provider itself. */
        OWN_WORD(PreservedMetadata.UNHEALTHY),
        /** The server's check. */
        CHECK(PreservedMetadata.CHECK_FAILED);

        private final String key;

        Kind(String key) {
            this.key = key;
        }

        /** Returns the reason of this kind that an instance is marked with, or null. */
        public @Nullable String reasonOf(Instance instance) {
            return instance.metadata().get(key);
        }

        /** Returns the instance with this reason, or without this kind's mark if it is null. */
        public Instance mark(Instance instance, @Nullable String reason) {
            return PreservedMetadata.withReason(instance, key, reason);
        }
    }

    /** Returns the sickness of an instance of a view or a record, or null. The provider's own word comes first. */
    public static @Nullable Sickness of(Instance instance) {
        String own = Kind.OWN_WORD.reasonOf(instance);
        if (own != null) {
            return new Sickness(Kind.OWN_WORD, own);
        }
        String checked = Kind.CHECK.reasonOf(instance);
        return checked == null ? null : new Sickness(Kind.CHECK, checked);
    }

    /** Returns the instance without marks. */
    public static Instance unmarked(Instance instance) {
        return Kind.CHECK.mark(Kind.OWN_WORD.mark(instance, null), null);
    }

    /** Returns an instance of a view as it would be without its sickness. */
    public static Instance ignored(Instance shown) {
        return of(shown) == null ? shown : unmarked(shown).withHealthy(true);
    }

    /** Returns an instance as a view shows it. An override can neither add a mark nor hide one. */
    public static Instance shown(Instance registered, Instance overridden) {
        Instance plain = unmarked(overridden);
        if (!registered.healthy() || of(registered) == null) {
            return plain;
        }
        for (Kind kind : Kind.values()) {
            plain = kind.mark(plain, kind.reasonOf(registered));
        }
        return plain.withHealthy(false);
    }
}
