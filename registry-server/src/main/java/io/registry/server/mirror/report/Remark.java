package io.registry.server.mirror.report;

import java.util.Locale;

/** What a verdict says beyond the links and the states of services. The names are part of the API. */
enum Remark {
    ENTRIES_UNREAD(
            Effect.BLOCKS, Effect.BLOCKS, "Namespaces whose entries are not compared yet, or cannot be read: %d."),
    ENTRIES_MISSING(Effect.BLOCKS, Effect.BLOCKS, "Entries that are missing here: %d. Run the import."),
    ENTRIES_STALE(Effect.BLOCKS, Effect.BLOCKS, "Entries that have a newer text there: %d. Run the import."),
    ENTRIES_DELETED_THERE(
            Effect.BLOCKS, Effect.BLOCKS, "Imported entries that were deleted there: %d. Delete them here too."),
    ENTRIES_CONFLICTING(
            Effect.BLOCKS, Effect.BLOCKS, "Entries with conflicting texts: %d. Publish the right one on both."),
    PERSISTENT_DIFFERING(Effect.NONE, Effect.BLOCKS, "Persistent instances whose values differ: %d."),
    CLIENTS_THERE(Effect.NONE, Effect.BLOCKS, "Clients that are still connected there: %d."),
    CLIENTS_UNREAD(Effect.NONE, Effect.BLOCKS, "Nodes there that did not answer when asked for their clients: %d."),
    ENTRIES_MCP(
            Effect.WARNS,
            Effect.WARNS,
            "Versions of MCP servers there: %d. This server does not serve them, so their clients cannot move."),
    ENTRIES_AI(
            Effect.WARNS,
            Effect.WARNS,
            "Other entries of Nacos's AI registry, which are not compared: %d. Keep Nacos for their clients."),
    AI_ENDPOINTS(
            Effect.WARNS,
            Effect.WARNS,
            "Services with endpoints of MCP servers or agents there, which are not compared: %d."),
    ENTRIES_CHANGED_HERE(
            Effect.WARNS,
            Effect.NONE,
            "Entries that were created, edited or deleted only here: %d. Readers there do not see that."),
    ENTRIES_PUBLISHED(
            Effect.WARNS,
            Effect.NONE,
            "Entries that Dubbo providers publish: %d. Export what a moved one adds, or move its consumers first."),
    PERSISTENT_THERE(
            Effect.WARNS,
            Effect.NONE,
            "Persistent instances there: %d. If an application registers one itself, move its consumers first."),
    PERSISTENT_ONLY_HERE(Effect.WARNS, Effect.WARNS, "Persistent instances that only this side has: %d."),
    PERSISTENT_DELETED_THERE(
            Effect.WARNS,
            Effect.WARNS,
            "Imported persistent instances that are gone there: %d. Delete them here, unless they have moved."),
    DISABLED_BY_IMPORT(
            Effect.WARNS,
            Effect.WARNS,
            "Moved instances that an import has disabled: %d. Enable those that should get traffic."),
    ENTRIES_DENIED(
            Effect.NOT_COMPARED, Effect.NOT_COMPARED, "Namespaces whose entries the mirror's user may not read: %d."),
    UNREADABLE_NODES(Effect.NOT_COMPARED, Effect.NOT_COMPARED, "Nodes there that cannot be read: %d."),
    CLIENTS_UNLISTED(Effect.NONE, Effect.NOT_COMPARED, "Nodes there that refuse to list their clients: %d."),
    UNLISTED_NODES(Effect.NOT_COMPARED, Effect.NOT_COMPARED, "Nodes there that registry.mirror.servers does not name."),
    UNCREATED_NAMESPACES(
            Effect.NOT_COMPARED,
            Effect.NOT_COMPARED,
            "Applications in namespaces that were never created in Nacos 3 and have no instance, subscriber or entry here."),
    PUBLISHERS(
            Effect.NOT_COMPARED,
            Effect.NONE,
            "Which applications publish entries. Entries are not mirrored, so move their readers first."),
    READERS(Effect.NONE, Effect.NOT_COMPARED, "Clients that only read configuration, or only query."),
    HTTP_READERS(Effect.NONE, Effect.NOT_COMPARED, "HTTP clients that only read configuration, or only query."),
    OTHER_DATA(
            Effect.NOT_COMPARED,
            Effect.NOT_COMPARED,
            "Users, permissions, service settings, gray releases, and entries in namespaces that neither side lists.");

    enum Effect {
        BLOCKS,
        WARNS,
        NOT_COMPARED,
        NONE
    }

    final Effect onMove;
    final Effect onSwitchOff;
    final String text;

    Remark(Effect onMove, Effect onSwitchOff, String text) {
        this.onMove = onMove;
        this.onSwitchOff = onSwitchOff;
        this.text = text;
    }

    /** Returns whether the examples of a reason may name entries, also if only a newer member knows it. */
    static boolean isAboutEntries(String reason) {
        return reason.startsWith("entries-");
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
