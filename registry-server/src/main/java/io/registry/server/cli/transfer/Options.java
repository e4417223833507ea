package io.registry.server.cli.transfer;

import java.util.Set;

/**
 * What a transfer copies, and what it may replace.
 *
 * @param imports false for an export
 * @param namespaces empty for all
 * @param keepNewer whether an entry stays that the target changed later than the source
 * @param recreate whether what was deleted at the target is copied again
 * @param knownAs the addresses that the other registry had in earlier runs
 */
public record Options(
        boolean imports,
        Set<Part> parts,
        Set<String> namespaces,
        boolean history,
        boolean dryRun,
        boolean overwrite,
        boolean keepNewer,
        boolean recreate,
        boolean follow,
        Set<String> knownAs) {

    /** Returns whether this is an export that keeps no change of the target, not even a deletion. */
    boolean replacesTarget() {
        return !imports && overwrite && !keepNewer && !follow;
    }

    /** Namespaces go with entries and with services. */
    public enum Part {
        ENTRIES,
        SERVICES,
        USERS
    }
}
