package io.registry.server.diagnostics;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.ListenerState;
import java.util.Map;
import java.util.function.Consumer;

/** Reports the entries whose listeners reject or retry them. Their reasons are only for readers of the entry. On the loop. */
public record RejectionProblems(ConfigListeners listeners) implements ProblemSource {

    @Override
    public void collect(Consumer<Problem> found) {
        listeners.failures().forEach((key, counts) -> {
            int rejected = counts.getOrDefault(ListenerState.REJECTED, 0);
            Map<String, ?> values = Map.of(
                    "namespaceId", key.namespace(),
                    "groupName", key.group(),
                    "dataId", key.dataId(),
                    "rejected", rejected,
                    "retrying", counts.getOrDefault(ListenerState.RETRYING, 0));
            found.accept(
                    (rejected > 0 ? Reason.CONFIG_REJECTED : Reason.CONFIG_RETRIED).warning(key.toString(), values));
        });
    }
}
