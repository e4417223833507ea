package io.registry.server.notify;

import io.registry.server.core.model.config.ConfigVersion;

/** One event for a target: a call to a webhook, or a line of a chat message. */
sealed interface Notice {

    /** Tests the set-up of a new target. */
    record Greeting(String target, long createdMillis) implements Notice {}

    /** A version of the history. It holds the entry's text, which must never be sent. */
    record Change(ConfigVersion version) implements Notice {}

    /** A problem has lasted. */
    record Started(Incident.Finding finding) implements Notice {}

    /** A problem whose start was sent is no longer reported. */
    record Ended(Incident incident) implements Notice {}
}
