package io.registry.server.core.config;

import io.registry.server.core.model.Fault;
import java.time.Duration;

/** The most bytes of one text, and the most entries and gray releases. Concurrent writes can exceed the latter by their number. */
public record ConfigLimits(int textBytes, int entries, History history) {

    /**
     * The bounds that this member puts into its commands.
     *
     * @param versions for each entry
     * @param age does not apply to the last three versions of an entry
     * @param bytes for all versions
     */
    public record History(int versions, Duration age, long bytes) {}

    void checkRoom(int present, int more) {
        if (more > 0 && present + more > entries) {
            throw Fault.ENTRIES_FULL.error(
                    "configuration entries: " + present + " and " + more + " more (expected: at most " + entries + ")",
                    entries);
        }
    }
}
