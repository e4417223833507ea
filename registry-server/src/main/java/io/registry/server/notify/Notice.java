package io.registry.server.notify;

import io.registry.server.core.model.config.ConfigVersion;
import java.util.List;
import java.util.stream.Stream;

/** One event for a target: a call to a webhook, or an item of a chat message. */
sealed interface Notice {

    /** Tests the set-up of a new target. */
    record Greeting(String target, long createdMillis) implements Notice {}

    /**
     * A version of the history. It holds the entry's text, which must never be sent.
     *
     * @param promoted the gray release of whose promotion this version is a half; otherwise empty
     * @param listed for a chat, the first versions of its change set that the target wants, of {@code count} in all
     */
    record Change(ConfigVersion version, String promoted, List<ConfigVersion> listed, int count) implements Notice {

        private static final int LISTED_MAX = 5;

        Change(ConfigVersion version, String promoted) {
            this(version, promoted, List.of(version), 1);
        }

        Change plus(ConfigVersion next) {
            List<ConfigVersion> more = Stream.concat(listed.stream(), Stream.of(next))
                    .limit(LISTED_MAX)
                    .toList();
            return new Change(version, promoted, more, count + 1);
        }
    }

    /**
     * A problem has lasted. For a chat, one notice stands for all services of a Dubbo application.
     *
     * @param finding for an application with one interface, that of the interface
     * @param incidents those to remember
     * @param interfaces how many of the services are Dubbo interfaces, also those without room in {@code incidents}
     */
    record Started(Incident.Finding finding, List<Incident> incidents, long interfaces) implements Notice {}

    /**
     * A problem whose start was sent is no longer reported.
     *
     * @param incidents one, or for a chat those of a Dubbo application
     * @param stillDown whether their services have no serving instance, and are only no longer watched
     * @param othersDown the further services of that application that are down
     * @param atMillis since when this member has not seen it
     */
    record Ended(List<Incident> incidents, boolean stillDown, long othersDown, long atMillis) implements Notice {

        Incident incident() {
            return incidents.get(0);
        }
    }
}
