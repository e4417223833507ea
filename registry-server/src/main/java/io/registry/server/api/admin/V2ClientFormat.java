package io.registry.server.api.admin;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.member.Subscription;
import org.jspecify.annotations.Nullable;

/** Clients in the JSON of v2, which omits what does not apply. */
final class V2ClientFormat
        implements ClientFormat<V2ClientFormat.Client, V2ClientFormat.Service, V2ClientFormat.Publisher> {

    record Client(
            String clientId,
            boolean ephemeral,
            long lastUpdatedTime,
            String clientType,
            @Nullable String connectType,
            @Nullable String appName,
            @Nullable String version,
            String clientIp,
            String clientPort) {}

    record Service(
            String namespace,
            String group,
            String serviceName,
            @Nullable Publisher registeredInstance,
            @Nullable Subscriber subscriberInfo) {}

    record Publisher(@Nullable String clientId, String ip, int port, String cluster) {}

    record Subscriber(String app, String agent, String addr) {}

    @Override
    public Client client(ClientCatalog.Summary client, long updatedMillis) {
        ConnectionDetails connection = client.connection();
        return new Client(
                client.id(),
                client.ephemeral(),
                updatedMillis,
                ClientFormat.type(client),
                connection == null ? null : "GRPC",
                connection == null ? null : connection.appName(),
                connection == null ? null : connection.version(),
                client.ip(),
                Integer.toString(client.port()));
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
