package io.registry.server.storage;

import java.util.ArrayList;
import java.util.List;

/** Counts records for a message, and keeps the names of the first few. */
final class FirstNames {

    private final int namedMax;
    private final List<String> named = new ArrayList<>();
    private long count;

    FirstNames(int namedMax) {
        this.namedMax = namedMax;
    }

    void add(String name) {
        if (count++ < namedMax) {
            named.add(name);
        }
    }

    long count() {
        return count;
    }

    @Override
    public String toString() {
        return String.join(", ", named) + (count > named.size() ? " and " + (count - named.size()) + " more" : "");
    }
}
