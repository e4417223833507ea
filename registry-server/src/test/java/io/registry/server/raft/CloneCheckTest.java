package io.registry.server.raft;

import static io.registry.server.raft.GroupFixture.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.raft.GroupFixture.Node;
import io.registry.server.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** A clone that has passed the check of its start, because the original did not answer then, still does not take its place. */
@Tag("raft")
@Tag("slow")
class CloneCheckTest {

    @Test
    void aCloneEndsInsteadOfAnnouncingItsAddress(@TempDir Path directory) throws IOException {
        try (GroupFixture group = new GroupFixture(directory, 3, 0)) {
            List<Node> nodes = group.start();
            Node original = nodes.get(2);
            original.stop();
            Node clone = group.add();
            FileSystemUtils.copyRecursively(original.data, clone.data);
            ClusterMember place = clone.member;
            clone.member = new ClusterMember(original.member.id(), place.http(), place.cluster(), place.raft());
            original.launch();
            original.awaitStarted();

            clone.launch();

            LogFixture ending = clone.fixture();
            Await.until("the end", SOON, () -> ending.started.isCompletedExceptionally() || !ending.unusable.isEmpty());
            String cause = ending.unusable.isEmpty()
                    ? ending.started
                            .handle((done, failure) -> String.valueOf(failure))
                            .join()
                    : ending.unusable.get(0);
            assertThat(cause).contains("already runs at " + original.member.http(), "at " + place.http());
            assertThat(clone.mark.cloneOf).isEqualTo(original.member.http());
            assertThat(original.mark.cloneOf).isEmpty();
            clone.stop();
            original.fixture().insist(LogFixture.put(1));
            assertThat(nodes.get(0).log().membership().members()).contains(original.member);
        }
    }
}
