package io.registry.server.core.service;

import io.registry.api.model.ServiceKey;
import java.lang.ref.SoftReference;
import org.jspecify.annotations.Nullable;

/**
 * A revision that a subscriber was given. It shares most of its memory with later revisions, and is held softly, so
 * that stuck subscribers cannot fill the heap with old lists.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class PastView {
    private final long revision;
    private final SoftReference<ServiceState> state;

    PastView(ServiceState state) {
        this.revision = state.revision();
        this.state = new SoftReference<>(state);
    }

    public long revision() {
        return revision;
    }

    /** Rebuilds the view, or returns null if its memory was reclaimed. */
    public @Nullable ServiceView view(ServiceKey key) {
        ServiceState kept = state.get();
        return kept == null ? null : new ServiceView(key, kept, null);
    }
}
