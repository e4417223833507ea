package io.registry.server.raft.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.memory.MemoryRaftLog;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineageTest {

    private static final ClientId LEADER = ClientId.randomId();

    /**
     * A former leader keeps its uncommitted entries 2 and 3 below the snapshot that it gets at 3. It may also stop between
     * a later snapshot of its own and their deletion.
     */
    @ParameterizedTest
    @ValueSource(longs = {3, 4, 5})
    void uncommittedEntriesBelowASnapshotMakeNoForeignNode(long snapshot) throws IOException {
        Lineage deposed = read(TermIndex.valueOf(2, snapshot), LEADER, 1, 1, 1, 1, 2, 2);

        assertThat(deposed.contradicts(read(null, LEADER, 1, 1, 2, 2, 2, 2))).isFalse();
        assertThat(deposed.contradicts(read(null, LEADER, 1, 1, 1, 1, 1, 2))).isTrue();
    }

    @Test
    void entriesBelowASnapshotStillTellWhoLedItsTerm() throws IOException {
        Lineage compacted = read(TermIndex.valueOf(1, 2), LEADER, 1, 1, 1);

        assertThat(compacted.contradicts(read(null, LEADER, 1, 1))).isFalse();
        assertThat(compacted.contradicts(read(null, ClientId.randomId(), 1, 1))).isTrue();
    }

    /** Reads a log whose entries have these terms, and whose last one is committed. */
    private static Lineage read(@Nullable TermIndex snapshot, ClientId proposer, long... terms) throws IOException {
        var member = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("a"), RaftGroupId.randomId());
        try (var log = new MemoryRaftLog(member, () -> -1, new RaftProperties())) {
            log.open(-1, entry -> {});
            for (int index = 0; index < terms.length; index++) {
                log.appendEntry(LogEntryProto.newBuilder()
                                .setTerm(terms[index])
                                .setIndex(index)
                                .setStateMachineLogEntry(
                                        StateMachineLogEntryProto.newBuilder().setClientId(proposer.toByteString()))
                                .build())
                        .join();
            }
            log.updateCommitIndex(terms.length - 1, 0, false);
            return Lineage.read(log, snapshot);
        }
    }
}
