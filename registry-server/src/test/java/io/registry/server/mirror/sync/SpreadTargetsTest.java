package io.registry.server.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.client.server.ServerAddress;
import io.registry.distro.model.NodeId;
import io.registry.server.mirror.sync.Spread.Place;
import io.registry.server.mirror.sync.Spread.Places;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Where the second of three members may move. It has 10 copies accepted over the first of three servers. */
class SpreadTargetsTest {

    private static final String SOURCE = "source";
    private static final ServerAddress SHARED = ServerAddress.parse("127.0.0.1:8848");
    private static final ServerAddress SECOND = ServerAddress.parse("127.0.0.2:8848");
    private static final ServerAddress THIRD = ServerAddress.parse("127.0.0.3:8848");

    @Test
    void memberThatIsCoveredMayMoveToEveryUnusedServer() {
        assertThat(targets(established(SHARED, 10), established(SHARED, 10))).containsExactly(SECOND, THIRD);
        assertThat(targets(established(SHARED, 11), established(SECOND, 0))).containsExactly(THIRD);
    }

    @Test
    void lowestMemberOnAServerStays() {
        assertThat(targets(established(SECOND, 10), established(SHARED, 10))).isEmpty();
    }

    @Test
    void memberStaysWhileTheLowerOneHasFewerCopiesAccepted() {
        assertThat(targets(established(SHARED, 9), established(SHARED, 10))).isEmpty();
    }

    @Test
    void memberStaysUntilTheLowerOneIsEstablished() {
        Place connecting = new Place(SOURCE, SHARED.toString(), false, 10);

        assertThat(targets(connecting, established(SHARED, 10))).isEmpty();
    }

    @Test
    void connectionsForAnotherSourceNeitherCoverNorOccupy() {
        Place covering = new Place("other", SHARED.toString(), true, 10);
        Place occupying = new Place("other", SECOND.toString(), true, 10);

        assertThat(targets(covering, established(SHARED, 10))).isEmpty();
        assertThat(targets(established(SHARED, 10), occupying)).containsExactly(SECOND, THIRD);
    }

    private static Place established(ServerAddress server, int exported) {
        return new Place(SOURCE, server.toString(), true, exported);
    }

    private static List<ServerAddress> targets(Place ofLower, Place ofHigher) {
        return Spread.targets(
                new NodeId("b"),
                established(SHARED, 10),
                Map.of(new NodeId("a"), new Places(List.of(ofLower)), new NodeId("c"), new Places(List.of(ofHigher))),
                List.of(SHARED, SECOND, THIRD));
    }
}
