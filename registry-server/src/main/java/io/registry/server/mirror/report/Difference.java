package io.registry.server.mirror.report;

import io.registry.api.model.InstanceKey;
import io.registry.server.mirror.sync.MirrorStatus;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An instance that consumers do not see alike on both sides.
 *
 * @param message the words of the side that refused it, if one did
 * @param node the first node there that shows it, unless all do
 */
record Difference(
        InstanceKey instance,
        State state,
        Reason reason,
        @Nullable String message,
        @Nullable Cause cause,
        @Nullable String node) {

    Difference on(String address) {
        return new Difference(instance, state, reason, message, cause, address);
    }

    /** Says more than state and reason, to which no value can be added: the previous release would fail to read it. */
    enum Cause {
        /** It gets traffic there, but is disabled or has weight 0 here. */
        DISABLED_HERE,
        /** The reverse, for an instance that is registered here. Nacos keeps an operator's values by address. */
        DRAINED_THERE,
        /** It is persistent on both sides, so the mirror will not make it equal. */
        PERSISTENT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The state of a service, worst first. It is that of its worst lasting difference, if it has one. */
    public enum State {
        MISSING_HERE,
        MISSING_THERE,
        NOT_EXPORTABLE,
        DIFFERING,
        /** An operator has changed an instance on the other side, and the change counts only there. */
        CHANGED_THERE,
        /** The service is not compared yet, or cannot be read. */
        UNKNOWN,
        /** A change is on its way. */
        PENDING,
        EQUAL;

        boolean isDifference() {
            return compareTo(UNKNOWN) < 0;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    enum Reason {
        /** There is no copy, and no refusal that explains it. */
        NOT_COPIED,
        /** The instance is persistent, so only an import brings it here. */
        NOT_IMPORTED,
        /** The instance is persistent here, and its service has consumers there. */
        NOT_EXPORTED,
        INVALID,
        /** The service is persistent on the receiving side. */
        PERSISTENT_SERVICE,
        DENIED,
        LIMIT,
        FAILED,
        HEALTH,
        WEIGHT,
        METADATA,
        /** A copy here has no original there. */
        LEFT_HERE,
        LEFT_THERE,
        COPY_DISABLED,
        /** An instance is disabled there, and would get traffic again if it moved. */
        ORIGINAL_DISABLED;

        static Reason of(MirrorStatus.Reason refusal) {
            return switch (refusal) {
                case INVALID -> INVALID;
                case PERSISTENT -> PERSISTENT_SERVICE;
                case DENIED -> DENIED;
                case LIMIT -> LIMIT;
                case FAILED -> FAILED;
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
