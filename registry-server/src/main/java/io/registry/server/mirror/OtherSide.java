package io.registry.server.mirror;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.server.ServerAddress;
import io.registry.client.tls.TlsContexts;
import io.registry.client.tls.TlsFiles;
import io.registry.server.remote.Catalog;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Reads the other side's catalog, which shows what the mirror's subscriptions do not: disabled instances and consumers.
 *
 * <p><b>Threading</b>: one thread at a time; calls block.
 */
final class OtherSide {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** A service whose list fills a gRPC message fits. */
    private static final int BODY_BYTES_MAX = 16 << 20;

    /** The size of each service in the namespaces that were read. */
    record Services(Set<String> namespaces, Map<ServiceKey, Integer> sizes) {}

    /** The consumers do not include mirrors. */
    record Service(List<Instance> instances, List<Catalog.Subscriber> consumers) {
        static final Service ABSENT = new Service(List.of(), List.of());
    }

    private final MirrorConfig config;
    private final Executor executor;
    private @Nullable HttpClient http;
    private @Nullable Catalog catalog;
    private int attempts;

    /** {@code executor} runs the HTTP client's own tasks. */
    OtherSide(MirrorConfig config, Executor executor) {
        this.config = config;
        this.executor = executor;
    }

    /** Asks the first server that answers. */
    Services services(Collection<String> namespacesHere) throws IOException, InterruptedException {
        for (int left = config.servers().size(); ; left--) {
            try {
                Map<ServiceKey, Integer> sizes = new HashMap<>();
                Collection<String> namespaces = namespaces(namespacesHere);
                for (String namespace : namespaces) {
                    catalog().services(namespace).forEach(each -> sizes.put(each.key(), each.instances()));
                }
                return new Services(Set.copyOf(namespaces), sizes);
            } catch (RemoteException e) {
                catalog = null;
                if (left == 1 || !e.isOutage()) {
                    throw e;
                }
            }
        }
    }

    private Collection<String> namespaces(Collection<String> here) throws IOException, InterruptedException {
        if (!config.namespaces().isEmpty()) {
            return config.namespaces();
        }
        Set<String> all = new TreeSet<>(here);
        catalog().namespaces().forEach(each -> all.add(each.id()));
        all.addAll(catalog().namespacesWithServices());
        return all;
    }

    Service service(ServiceKey key) throws IOException, InterruptedException {
        Catalog open = catalog();
        return new Service(
                open.instances(open.service(key)),
                open.subscribers(key).stream()
                        .filter(each -> !each.application().equals(MirrorConfig.APPLICATION))
                        .toList());
    }

    private Catalog catalog() throws IOException, InterruptedException {
        if (catalog == null) {
            ServerAddress address = config.servers()
                    .get(Math.floorMod(attempts++, config.servers().size()));
            URI base = URI.create(address.url() + config.contextPath() + "/");
            RemoteServer server = RemoteServer.at(new RemoteServer.Endpoint(http(), base, TIMEOUT, BODY_BYTES_MAX));
            catalog = new Catalog(
                    config.username().isEmpty() ? server : server.loggedIn(config.username(), config.password()));
        }
        return catalog;
    }

    private HttpClient http() throws IOException {
        if (http == null) {
            HttpClient.Builder builder = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .executor(executor);
            if (config.usesTls()) {
                builder.sslContext(new TlsContexts(new TlsFiles(config.trustCertificate(), null, null)).jdk());
            }
            http = builder.build();
        }
        return http;
    }
}
