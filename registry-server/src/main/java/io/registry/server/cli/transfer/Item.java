package io.registry.server.cli.transfer;

import io.registry.server.core.persistent.ImportMark;
import java.util.Comparator;

/** One thing that is compared and copied as a whole. Its text is the stored key of its mark, and must not change. */
record Item(Kind kind, String name) implements Comparable<Item> {

    private static final Comparator<Item> ORDER =
            Comparator.comparing(Item::kind).thenComparing(Item::name);

    enum Kind {
        NAMESPACE("namespace", "namespaces"),
        ENTRY(ImportMark.ENTRY, "entries"),
        RELEASE("gray release of", "gray releases"),
        SERVICE("service", "services"),
        CLUSTER("cluster", "cluster settings"),
        INSTANCE(ImportMark.INSTANCE, "persistent instances"),
        DISABLED(ImportMark.OVERRIDE, "disabled instances"),
        USER("user", "users"),
        ROLE("role", "roles"),
        PERMISSION("permission", "permissions"),
        /** A list that could not be read, so that its items are unknown. */
        LIST("list of", "unread lists");

        final String one;
        final String many;

        Kind(String one, String many) {
            this.one = one;
            this.many = many;
        }
    }

    @Override
    public int compareTo(Item other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return kind.one + " " + name;
    }
}
