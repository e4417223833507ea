package io.registry.client.server;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The servers in round-robin order, from a random start that spreads the clients. Each transport has its own cursor.
 *
 * <p><b>Threading</b>: written on the client loop; any thread may call {@link #all()}.
 */
public final class ServerList {

    private volatile List<ServerAddress> servers;
    private final double start;

    /**
     * Creates a list.
     *
     * @param servers may be empty until an endpoint supplies them
     * @param start the relative start position, 0 (inclusive) to 1 (exclusive)
     */
    public ServerList(List<ServerAddress> servers, double start) {
        this.servers = List.copyOf(servers);
        this.start = start;
    }

    public List<ServerAddress> all() {
        return servers;
    }

    /** Replaces the list; returns whether it differs. */
    public boolean replace(List<ServerAddress> next) {
        if (next.equals(servers)) {
            return false;
        }
        servers = List.copyOf(next);
        return true;
    }

    /** Returns the server with that host, or null. */
    public @Nullable ServerAddress find(String host) {
        for (ServerAddress server : servers) {
            if (server.isAt(host)) {
                return server;
            }
        }
        return null;
    }

    /**
     * Returns the server with that host and port, else any with that host, else null.
     *
     * @param port the HTTP port; other server implementations may report a different one than this list has
     */
    public @Nullable ServerAddress find(String host, String port) {
        for (ServerAddress server : servers) {
            if (server.isAt(host) && Integer.toString(server.port()).equals(port)) {
                return server;
            }
        }
        return find(host);
    }

    /** Returns a new cursor. */
    public Walk walk() {
        return new Walk();
    }

    /** A cursor over the list. One thread advances it; any thread may read it. */
    public final class Walk {

        private volatile int at = -1;

        private Walk() {}

        /** Returns the current server, or null if the list is empty. */
        public @Nullable ServerAddress current() {
            List<ServerAddress> now = servers;
            if (now.isEmpty()) {
                return null;
            }
            return now.get(place(now.size()));
        }

        /** Advances, and returns {@link #current}. */
        public @Nullable ServerAddress next() {
            int size = servers.size();
            if (size > 0) {
                at = (place(size) + 1) % size;
            }
            return current();
        }

        /** Moves to a server, unless it is no longer in the list. */
        public void moveTo(ServerAddress server) {
            int index = servers.indexOf(server);
            if (index >= 0 && !server.equals(current())) {
                at = index;
            }
        }

        private int place(int size) {
            int now = at;
            return now < 0 ? (int) (start * size) : now % size;
        }
    }
}
