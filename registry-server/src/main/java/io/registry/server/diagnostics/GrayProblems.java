package io.registry.server.diagnostics;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.persistent.PersistentStore;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Reports the gray releases that were probably forgotten. Any thread. */
public record GrayProblems(PersistentStore store, LongSupplier wallMillis) implements ProblemSource {

    private static final Duration AGE_MAX = Duration.ofDays(7);

    @Override
    public void collect(Consumer<Problem> found) {
        long now = wallMillis.getAsLong();
        store.state().gray().all().forEach(each -> {
            ConfigKey key = each.getKey();
            long began = each.getValue().entry().createdMillis();
            if (now - began > AGE_MAX.toMillis()) {
                Map<String, ?> values = Map.of(
                        "namespaceId", key.namespace(),
                        "groupName", key.group(),
                        "dataId", key.dataId(),
                        "grayName", each.getValue().name(),
                        "days", Duration.ofMillis(now - began).toDays());
                found.accept(Reason.GRAY_RELEASE_OLD
                        .warning(key + " " + each.getValue().name(), values)
                        .since(began + AGE_MAX.toMillis()));
            }
        });
    }
}
