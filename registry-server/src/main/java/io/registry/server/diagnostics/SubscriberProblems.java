package io.registry.server.diagnostics;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.command.ClientCatalog.Published;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.push.LaggingSubscription;
import io.registry.server.core.push.PushService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reports subscribers that do not acknowledge pushes and may still call removed instances. On the loop. */
public final class SubscriberProblems implements ProblemSource {

    /** A shorter lag is normal: a briefly paused client acknowledges the retry. */
    private static final Duration LAG_MAX = Duration.ofSeconds(10);

    private final PushService pushes;
    private final ClientManager clients;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final DistroClock clock;

    public SubscriberProblems(
            PushService pushes,
            ClientManager clients,
            DistroProtocol<ServiceKey, ClientData> distro,
            DistroClock clock) {
        this.distro = distro;
        this.pushes = pushes;
        this.clients = clients;
        this.clock = clock;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        long before = clock.wallMillis() - LAG_MAX.toMillis();
        Map<ClientId, List<LaggingSubscription>> byClient = pushes.behind().stream()
                .filter(behind -> behind.sinceMillis() <= before)
                .collect(Collectors.groupingBy(LaggingSubscription::client, LinkedHashMap::new, Collectors.toList()));
        byClient.forEach((client, behind) -> {
            SubscriberName name = SubscriberName.of(clients, client);
            Map<String, ?> values = Map.of(
                    "service", behind.get(0).service(),
                    "count", behind.size());
            Problem problem = Reason.SUBSCRIBER_BEHIND
                    .warning(name.inEnglish(), name.addTo(values))
                    .since(behind.get(0).sinceMillis());
            found.accept(RestrictedValue.APPLICATION.addTo(problem, inferredName(client)));
        });
    }

    /** Empty if the client declares a name, or registers nothing. */
    private String inferredName(ClientId client) {
        ConnectionDetails details = clients.details(client);
        DistroRecord<ClientData> record = distro.record(client);
        ClientData data = record == null ? null : record.data();
        if (details == null || data == null || ApplicationNames.declared(details.appName()) != null) {
            return "";
        }
        List<Published> instances = new ArrayList<>();
        data.publications()
                .forEach((service, publication) -> instances.add(new Published(
                        client.value(), service, publication.instances().get(0).instance())));
        return instances.isEmpty() ? "" : ApplicationNames.inferred(ApplicationNames.main(instances));
    }
}
