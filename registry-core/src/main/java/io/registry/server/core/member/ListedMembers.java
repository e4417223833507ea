package io.registry.server.core.member;

import java.util.List;

/** A fixed list of HTTP addresses, each {@code host:port}. */
public record ListedMembers(List<String> addresses) implements MemberLookup {

    public ListedMembers {
        addresses = List.copyOf(addresses);
    }

    @Override
    public int foundingSize() {
        return addresses.size();
    }

    @Override
    public String describe() {
        return String.join(", ", addresses);
    }
}
