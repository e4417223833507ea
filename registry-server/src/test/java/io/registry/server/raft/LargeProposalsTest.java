package io.registry.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LargeProposalsTest {

    private static final int MB = 1 << 20;

    private final LargeProposals proposals = new LargeProposals(8 * MB);

    @Test
    void oneLargeProposalAlwaysPassesAndKeepsOutOnlyOtherLargeOnes() {
        CompletableFuture<String> first = new CompletableFuture<>();
        var unused = proposals.admit(10 * MB, () -> first);

        assertThatThrownBy(() -> accept(MB)).hasMessageContaining("at most " + 8 * MB);
        accept(LargeProposals.SMALL_BYTES_MAX);

        first.completeExceptionally(new IllegalStateException("on purpose"));
        accept(10 * MB);
    }

    private void accept(int bytes) {
        assertThat(proposals.admit(bytes, () -> CompletableFuture.completedFuture("done")))
                .isCompleted();
    }
}
