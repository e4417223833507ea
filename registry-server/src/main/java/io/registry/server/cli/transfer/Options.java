package io.registry.server.cli.transfer;

import java.util.Set;

/**
 * What a transfer copies, and what it may replace.
 *
 * @param namespaces empty for all
 * @param keepNewer whether an entry stays that the target changed later than the source
 */
public record Options(
        Set<Part> parts,
        Set<String> namespaces,
        boolean history,
        boolean dryRun,
        boolean overwrite,
        boolean keepNewer) {

    /** Namespaces go with entries and with services. */
    public enum Part {
        ENTRIES,
        SERVICES,
        USERS
    }
}
