package io.registry.server.diagnostics;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.push.ConfigListenerView;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.ListenerState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Reports the entries whose listeners reject or retry them. Their reasons are only for readers of the entry. On the loop. */
public record RejectionProblems(ConfigListeners listeners) implements ProblemSource {

    private static final int NAMED_MAX = 3;

    @Override
    public void collect(Consumer<Problem> found) {
        listeners.failures().forEach((key, failing) -> {
            long rejected = failing.stream()
                    .filter(each -> each.outcome().state() == ListenerState.REJECTED)
                    .count();
            Map<String, ?> values = Map.of(
                    "namespaceId", key.namespace(),
                    "groupName", key.group(),
                    "dataId", key.dataId(),
                    "applications", applications(failing),
                    "rejected", rejected,
                    "retrying", failing.size() - rejected);
            found.accept(
                    (rejected > 0 ? Reason.CONFIG_REJECTED : Reason.CONFIG_RETRIED).warning(key.toString(), values));
        });
    }

    /** An application without a name goes by its address. */
    private static String applications(List<ConfigListenerView> failing) {
        List<String> names = failing.stream()
                .map(each -> Objects.requireNonNullElse(ApplicationNames.declared(each.application()), each.address()))
                .distinct()
                .sorted()
                .toList();
        return names.size() > NAMED_MAX
                ? String.join(", ", names.subList(0, NAMED_MAX)) + ", ..."
                : String.join(", ", names);
    }
}
