package io.registry.server.diagnostics;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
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
        long count = withheld.stream().map(WithheldList::client).distinct().count();
        SubscriberName subscriber = SubscriberName.of(clients, lowest.client());
        Map<String, ?> values = Map.of(
                "service", lowest.service(),
                "bytes", lowest.bytes(),
                "limit", lowest.limit().bytes(),
                "count", count,
                "subscriber", subscriber.inEnglish(),
                "limitSource", lowest.limit().declared() ? "declared" : "assumed",
                "settings", lowest.limit().settings());
        return Reason.LIST_TOO_LARGE.warning(lowest.service().toString(), subscriber.addTo(values));
    }
}
