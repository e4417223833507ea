package io.registry.server.core.member;

import java.util.List;

/**
 * Discovers addresses at which members may be running. They are only candidates; {@link Membership} is the authority.
 *
 * <p><b>Threading</b>: one thread at a time; may block.
 */
public interface MemberLookup {

    /**
     * Returns distinct HTTP addresses, {@code host:port}. If the lookup fails, returns the last good result, which is
     * empty at first.
     */
    List<String> addresses();

    /** Returns the minimum number of addresses needed to found a cluster. */
    int foundingSize();

    /** Counts lookup failures; a repeated failure counts once. Safe on any thread. */
    default long errors() {
        return 0;
    }

    /** Describes the source of the addresses for log messages. */
    String describe();
}
