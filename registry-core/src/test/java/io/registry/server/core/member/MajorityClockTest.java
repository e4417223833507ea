package io.registry.server.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MajorityClockTest {

    /** The first member asks. An old one does not know the call. */
    @ParameterizedTest
    @CsvSource({
        "900, 900",
        "900 100, 100",
        "900 100 101, 101",
        "5 100 101, 100",
        "900 100 down, 100",
        "900 down down, 0",
        "900 old old, 0",
        "900 900 100 101, 101",
        "900 900 100 101 down, 101"
    })
    void aMinorityDoesNotAdvanceTheTime(String clocks, long expected) {
        List<String> times = List.of(clocks.split(" "));
        List<ClusterMember> all = IntStream.range(0, times.size())
                .mapToObj(i -> new ClusterMember(new NodeId("n" + i), "n" + i + ":1", "n" + i + ":2", "n" + i + ":3"))
                .toList();
        Map<NodeId, Members> running = new HashMap<>();
        List<MajorityClock> asking = new ArrayList<>();
        for (int i = 0; i < times.size(); i++) {
            String time = times.get(i);
            NodeId self = all.get(i).id();
            Members members = TestMembers.over(new Fixed(self, all), (peer, command, deadline) -> {
                Members other = running.get(peer);
                return other == null
                        ? CompletableFuture.failedFuture(
                                new PeerCallException(PeerCallException.Reason.UNREACHED, "down"))
                        : other.answer(self, command).toCompletableFuture();
            });
            if (!time.equals("down")) {
                running.put(self, members);
            }
            if (!time.equals("old")) {
                asking.add(new MajorityClock(members, () -> Long.parseLong(time)));
            }
        }

        assertThat(asking.get(0).wallMillis()).isCompletedWithValue(expected);
        assertThat(asking.get(0).readings().join())
                .containsEntry("n0:1", Long.parseLong(times.get(0)))
                .hasSize((int)
                        times.stream().filter(time -> time.matches("\\d+")).count());
    }

    private record Fixed(NodeId self, List<ClusterMember> members) implements Membership {

        @Override
        public Optional<NodeId> leader() {
            return Optional.empty();
        }

        @Override
        public void listen(Listener listener) {}
    }
}
