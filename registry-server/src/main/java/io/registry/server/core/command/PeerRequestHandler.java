package io.registry.server.core.command;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.model.NodeId;
import io.registry.server.cluster.MemberLoads;
import io.registry.server.cluster.PeerCalls;
import io.registry.server.cluster.PeerCommand;
import io.registry.server.cluster.PeerCommandCodec;
import io.registry.server.cluster.PeerReply;
import io.registry.server.cluster.Problem;
import io.registry.server.cluster.Rebalancer;
import io.registry.server.cluster.ServiceDigests;
import io.registry.server.cluster.ServiceRepair;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.event.Failures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Dispatches the commands of other members and encodes the replies, including rejections.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
public final class PeerRequestHandler implements PeerCalls.Answers {

    private final PeerCommand.Handler<CompletionStage<PeerReply>> handler;

    public PeerRequestHandler(
            ResponsibleRouter router,
            ServiceDigests digests,
            SubscriberWait subscribers,
            MemberLoads loads,
            Rebalancer rebalancer,
            ServiceRepair repair,
            SubscriberSearch search,
            Supplier<List<Problem>> problems) {
        this.handler = new PeerCommand.Handler<>() {
            @Override
            public CompletionStage<PeerReply> instance(PeerCommand.OfInstance command) {
                return router.runForwarded(command);
            }

            @Override
            public CompletionStage<PeerReply> digest(PeerCommand.Digest command) {
                return digests.here(command.service()).thenApply(PeerReply::of);
            }

            @Override
            public CompletionStage<PeerReply> awaitSubscribers(PeerCommand.AwaitSubscribers command) {
                return subscribers.here(command);
            }

            @Override
            public CompletionStage<PeerReply> load(PeerCommand.Load command) {
                return CompletableFuture.completedFuture(PeerReply.of(loads.here()));
            }

            @Override
            public CompletionStage<PeerReply> shed(PeerCommand.Drain command) {
                return rebalancer.drainTo(command.keep(), null).thenApply(PeerReply::of);
            }

            @Override
            public CompletionStage<PeerReply> records(PeerCommand.Records command) {
                return repair.here(command.service(), command.wanted()).thenApply(PeerReply::of);
            }

            @Override
            public CompletionStage<PeerReply> askAgain(PeerCommand.AskAgain command) {
                return repair.askAgain(command.buckets()).thenApply(PeerReply::asked);
            }

            @Override
            public CompletionStage<PeerReply> listSubscriptions(PeerCommand.ListSubscriptions command) {
                return search.here(command);
            }

            @Override
            public CompletionStage<PeerReply> readsConfig(PeerCommand.ReadsConfig command) {
                return CompletableFuture.completedFuture(PeerReply.asked(0));
            }

            @Override
            public CompletionStage<PeerReply> problems(PeerCommand.Problems command) {
                return CompletableFuture.completedFuture(PeerReply.of(problems.get()));
            }
        };
    }

    @Override
    public CompletionStage<byte[]> answer(NodeId from, byte[] question) {
        PeerCommand command;
        try {
            command = PeerCommandCodec.command(question);
        } catch (DecodeException e) {
            throw new RegistryException(ErrorCode.UNSUPPORTED, String.valueOf(e.getMessage()));
        }
        return command.to(handler).handle((reply, failure) -> {
            if (failure == null) {
                return PeerCommandCodec.encode(reply);
            }
            Throwable cause = Failures.cause(failure);
            if (cause instanceof RegistryException refusal) {
                String message = String.valueOf(refusal.getMessage());
                return PeerCommandCodec.encode(PeerReply.refused(refusal.code().name(), message));
            }
            throw new CompletionException(cause);
        });
    }
}
