package io.registry.server.core.outage;

import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroClock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The services that have lost their last instance, which tells them from names that never had one. They are remembered
 * beyond their expiry, because a subscriber may come later or from another member.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class EmptiedServices {

    /** Beyond this, the service that was noted longest ago is forgotten. */
    private static final int SIZE_MAX = 4_096;

    private static final Duration KEPT = Duration.ofHours(1);

    enum State {
        EMPTIED,
        /** It has had subscribers since. */
        MISSED,
        /** Kept so that a member which has yet to apply the deletion cannot bring the outage back. */
        DELETED
    }

    private record Note(State state, long millis) {}

    private final DistroClock clock;
    private final Map<ServiceKey, Note> notes = new LinkedHashMap<>();

    EmptiedServices(DistroClock clock) {
        this.clock = clock;
    }

    void note(ServiceKey service, State state) {
        notes.remove(service);
        notes.put(service, new Note(state, clock.monotonicMillis()));
        if (notes.size() > SIZE_MAX) {
            notes.remove(notes.keySet().iterator().next());
        }
    }

    void forget(ServiceKey service) {
        notes.remove(service);
    }

    boolean contains(ServiceKey service) {
        return notes.containsKey(service) && !isDeleted(service);
    }

    boolean isDeleted(ServiceKey service) {
        Note note = notes.get(service);
        return note != null && note.state() == State.DELETED;
    }

    List<ServiceKey> missed(int max) {
        return notes.entrySet().stream()
                .filter(each -> each.getValue().state() == State.MISSED)
                .limit(max)
                .map(Map.Entry::getKey)
                .toList();
    }

    void expire() {
        long before = clock.monotonicMillis() - KEPT.toMillis();
        notes.values().removeIf(note -> note.millis() < before);
    }
}
