package io.registry.server.grpc;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.proto.codec.Answers;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.PayloadError;
import io.registry.server.core.event.Failures;
import io.registry.server.core.push.FuzzyWatch;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Reports the limits of fuzzy watches with the codes that naming and configuration clients share. */
final class FuzzyWatchAnswers {
    private FuzzyWatchAnswers() {}

    /**
     * Returns the response to a request that starts or renews a watch.
     *
     * @param matches the number of matches
     * @param what names the matches in an error
     */
    static CompletionStage<OutboundEnvelope> of(
            CompletionStage<Integer> matches, OutboundEnvelope success, String what) {
        // The watch stays active above the limit. The error only reports that its list is incomplete.
        return matches.thenApply(count -> count <= FuzzyWatch.MATCHES_MAX
                        ? success
                        : Answers.refusal(
                                success.type(),
                                PayloadError.FUZZY_WATCH_MATCHES,
                                what + ": more than " + FuzzyWatch.MATCHES_MAX + " (expected: at most that)"))
                .exceptionally(problem -> overLimit(success.type(), problem));
    }

    private static OutboundEnvelope overLimit(String type, Throwable problem) {
        Throwable cause = Failures.cause(problem);
        if (cause instanceof RegistryException refusal && refusal.code() == ErrorCode.OVER_LIMIT) {
            return Answers.refusal(type, PayloadError.FUZZY_WATCH_PATTERNS, refusal.getMessage());
        }
        throw new CompletionException(cause);
    }
}
