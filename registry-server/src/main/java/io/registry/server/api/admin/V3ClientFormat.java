package io.registry.server.api.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.member.Subscription;
import org.jspecify.annotations.Nullable;

/** Clients in the JSON of v3, which sends null for what does not apply. */
final class V3ClientFormat
        implements ClientFormat<V3ClientFormat.Client, V3ClientFormat.Service, V3ClientFormat.Publisher> {

    @JsonInclude(JsonInclude.Include.ALWAYS)
    record Client(
            String clientId,
            boolean ephemeral,
            long lastUpdatedTime,
            String clientType,
            @Nullable String connectType,
            @Nullable String appName,
            @Nullable String version,
            @Nullable String clientIp,
            int clientPort) {}

    @JsonInclude(JsonInclude.Include.ALWAYS)
    record Service(
            String namespaceId,
            String groupName,
            String serviceName,
            @Nullable Publisher publisherInfo,
            @Nullable Subscriber subscriberInfo) {}

    @JsonInclude(JsonInclude.Include.ALWAYS)
    record Publisher(@Nullable String clientId, String ip, int port, String clusterName) {}

    record Subscriber(String appName, String agent, String address) {}

    @Override
    public Client client(ClientCatalog.Summary client, long updatedMillis) {
        ConnectionDetails connection = client.connection();
        if (connection == null) {
            return new Client(
                    client.id(),
                    client.ephemeral(),
                    updatedMillis,
                    ClientFormat.type(client),
                    null,
                    null,
                    null,
                    null,
                    0);
        }
        return new Client(
                client.id(),
                client.ephemeral(),
                updatedMillis,
                ClientFormat.type(client),
                "GRPC",
                connection.appName(),
                connection.version(),
                client.ip(),
                client.port());
    }

    @Override
    public Service published(ServiceKey service, Instance instance) {
        return new Service(service.namespace(), service.group(), service.name(), publisher(null, instance), null);
    }

    @Override
    public Service subscribed(Subscription subscription) {
        ServiceKey service = subscription.service();
        Subscriber subscriber =
                new Subscriber(subscription.app(), subscription.agent(), subscription.ip() + ":" + subscription.port());
        return new Service(service.namespace(), service.group(), service.name(), null, subscriber);
    }

    @Override
    public Publisher publisher(@Nullable String clientId, Instance instance) {
        return new Publisher(clientId, instance.ip(), instance.port(), instance.cluster());
    }
}
