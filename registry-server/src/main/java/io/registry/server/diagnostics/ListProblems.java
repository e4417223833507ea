package io.registry.server.diagnostics;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Kind;
import io.registry.server.core.member.Problem.Severity;
import io.registry.server.core.push.PushService;
import io.registry.server.core.push.WithheldList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reports each service whose list is too large for a subscriber. On the loop. */
public final class ListProblems implements ProblemSource {

    private final PushService pushes;
    private final ClientManager clients;

    public ListProblems(PushService pushes, ClientManager clients) {
        this.pushes = pushes;
        this.clients = clients;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        Map<ServiceKey, List<WithheldList>> byService = pushes.withheld().stream()
                .collect(Collectors.groupingBy(WithheldList::service, LinkedHashMap::new, Collectors.toList()));
        byService.values().forEach(withheld -> found.accept(problem(withheld)));
    }

    private Problem problem(List<WithheldList> withheld) {
        WithheldList lowest = Collections.min(
                withheld, Comparator.comparingLong(each -> each.limit().bytes()));
        long others = withheld.stream().map(WithheldList::client).distinct().count() - 1;
        String subscriber = SubscriberProblems.describe(clients, lowest.client());
        return new Problem(
                        Kind.LIST_TOO_LARGE,
                        Severity.WARNING,
                        lowest.service().toString(),
                        "The list of " + lowest.service() + " needs " + lowest.bytes() + " bytes, but subscriber "
                                + subscriber + " receives at most "
                                + lowest.limit().bytes() + ". It"
                                + (others == 0 ? " gets" : " and " + others + " more get")
                                + " no changes, and may still call instances that have gone.",
                        "Register fewer instances or less metadata, or raise "
                                + lowest.limit().settings() + ".",
                        0)
                .because("list-too-large")
                .about(lowest.service())
                .with("bytes", lowest.bytes())
                .with("limit", lowest.limit().bytes())
                .with("count", others + 1)
                .with("subscriber", subscriber)
                .with("settings", lowest.limit().settings());
    }
}
