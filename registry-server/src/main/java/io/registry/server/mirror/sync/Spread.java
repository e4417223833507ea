package io.registry.server.mirror.sync;

import io.registry.client.server.ServerAddress;
import io.registry.distro.model.NodeId;
import io.registry.server.core.member.PeerCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Decides which member moves its connection to another server of the other side. Exports end with their connection, so
 * if failovers have gathered all members on one server, its loss would take every copy away.
 *
 * <p>Of the members that share a server, the one with the lowest id stays. Its copies cover those that move.
 */
public final class Spread {

    /**
     * A member's connection for one namespace.
     *
     * @param source see {@link MirrorConfig#source}
     * @param established see {@link NamespaceMirror#isEstablished}
     * @param exported how many copies the other side has accepted
     */
    record Place(String source, String server, boolean established, int exported) {

        boolean covers(Place other) {
            return established && server.equals(other.server) && exported >= other.exported;
        }
    }

    /** The connections over which a member exports. */
    public record Places(List<Place> all) {}

    public static final PeerCall<Mirror.Query, Places> PLACES =
            PeerCall.json("mirror.places", Mirror.Query.class, Places.class);

    private Spread() {}

    /** Returns the servers that a connection of this member may move to; none if it should stay. */
    static List<ServerAddress> targets(
            NodeId self, Place own, Map<NodeId, Places> others, List<ServerAddress> servers) {
        List<ServerAddress> unused = new ArrayList<>(servers);
        boolean covered = false;
        for (Map.Entry<NodeId, Places> other : others.entrySet()) {
            for (Place place : other.getValue().all()) {
                if (place.source().equals(own.source())) {
                    unused.removeIf(server -> server.toString().equals(place.server()));
                    covered |= place.covers(own) && other.getKey().compareTo(self) < 0;
                }
            }
        }
        return covered ? unused : List.of();
    }
}
