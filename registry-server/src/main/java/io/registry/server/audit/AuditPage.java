package io.registry.server.audit;

import java.util.List;

/**
 * What a search has found.
 *
 * @param entries the newest first
 * @param next where to search on: as {@link AuditQuery#before}; 0 where there is nothing left to look through
 */
public record AuditPage(List<AuditEntry> entries, long next) {

    /** Keeps the entries as they are now. */
    public AuditPage {
        entries = List.copyOf(entries);
    }
}
