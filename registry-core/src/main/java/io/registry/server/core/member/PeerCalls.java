package io.registry.server.core.member;

import io.registry.distro.model.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The transport under {@link Members}: sends encoded commands to other members.
 *
 * <p><b>Threading</b>: any thread; never blocks. Replies complete on an I/O thread, so callbacks must not block.
 */
public interface PeerCalls {

    /** Executes the commands of other members. */
    @FunctionalInterface
    interface Answers {

        /**
         * Executes an encoded command. Runs on an I/O thread and must not block.
         *
         * @param from the authenticated sender
         * @return the reply; on failure the sender receives the exception's message
         */
        CompletionStage<byte[]> answer(NodeId from, byte[] command);
    }

    /**
     * Sends an encoded command without retrying. The caller must not modify the array afterwards.
     *
     * @return the reply, or a {@link PeerCallException} that shows whether the command was sent
     */
    CompletableFuture<byte[]> ask(NodeId peer, byte[] command, Duration deadline);
}
