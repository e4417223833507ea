package io.registry.server.raft.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.NodeId;
import io.registry.server.codec.Golden;
import io.registry.server.core.member.ClusterMember;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RaftPortMessagesTest {
    private static final ClusterMember MEMBER =
            new ClusterMember(new NodeId("n1"), "127.0.0.1:8848", "127.0.0.1:9849", "127.0.0.1:7848");

    @Test
    void frameKindsKeepTheirNumbers() {
        assertThat(List.of(
                        RaftPortMessages.VOTE,
                        RaftPortMessages.APPEND,
                        RaftPortMessages.INSTALL_SNAPSHOT,
                        RaftPortMessages.START_ELECTION,
                        RaftPortMessages.HELLO,
                        RaftPortMessages.PROPOSE,
                        RaftPortMessages.JOIN,
                        RaftPortMessages.ADD,
                        RaftPortMessages.REMOVE))
                .containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9);
    }

    @Test
    void aMemberKeepsItsBytes() throws IOException {
        assertThat(RaftPortMessages.member(Golden.verified("raft.member", RaftPortMessages.encode(MEMBER))))
                .isEqualTo(MEMBER);
    }

    /** The index 0 must be written: an absent one is read as -1. */
    @ParameterizedTest
    @ValueSource(longs = {-1, 0, 200})
    void aHelloKeepsItsBytes(long index) throws IOException {
        var known = new KnownMembers(index, index < 0 ? List.of() : List.of(MEMBER), index > 0);
        var hello = new RaftPortMessages.Hello(MEMBER, known, index + 1, List.of("127.0.0.2:8848"));

        assertThat(RaftPortMessages.hello(Golden.verified("raft.hello." + index, RaftPortMessages.encode(hello))))
                .isEqualTo(hello);
    }

    @Test
    void entriesKeepTheirBytes() throws IOException {
        List<byte[]> entries = List.of(new byte[] {1, 2}, new byte[0]);

        assertThat(RaftPortMessages.entries(Golden.verified("raft.entries", RaftPortMessages.encodeEntries(entries))))
                .containsExactlyElementsOf(entries);
    }

    @Test
    void outcomesKeepTheirBytes() throws IOException {
        var outcomes = List.of(
                RaftPortMessages.Outcome.done(300),
                new RaftPortMessages.Outcome(0, "NO_LEADER", "no leader", "", true));

        assertThat(RaftPortMessages.outcomes(
                        Golden.verified("raft.outcomes", RaftPortMessages.encodeOutcomes(outcomes))))
                .isEqualTo(outcomes);
    }

    @Test
    void anOutcomeCarriesItsFault() throws IOException {
        var outcomes = List.of(new RaftPortMessages.Outcome(0, "NO_LEADER", "no leader", "not-written", true));

        assertThat(RaftPortMessages.outcomes(RaftPortMessages.encodeOutcomes(outcomes)))
                .isEqualTo(outcomes);
    }
}
