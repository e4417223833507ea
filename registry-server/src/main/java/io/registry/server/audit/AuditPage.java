package io.registry.server.audit;

import java.util.List;

/**
 * A page of search results.
 *
 * @param entries newest first
 * @param next the {@link AuditQuery#before} of the next page; 0 after the last page
 */
public record AuditPage(List<AuditEntry> entries, long next) {

    public AuditPage {
        entries = List.copyOf(entries);
    }
}
