package io.registry.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.registry.api.ClientStatus;
import io.registry.api.NamingService;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.text.FrameworkKeys;
import io.registry.client.RegistryClient;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Lets gRPC find services by name: the addresses of a channel to {@code registry:///orders} are the instances of {@code
 * orders} that are healthy, enabled and of a weight above 0, and follow every change.
 *
 * <pre>{@code
 * NameResolverRegistry.getDefaultRegistry().register(new RegistryNameResolverProvider(naming));
 * ManagedChannel channel = Grpc.newChannelBuilder("registry:///orders", credentials)
 *         .defaultLoadBalancingPolicy("registry_weighted")
 *         .build();
 * }</pre>
 *
 * <p><b>Targets</b>: {@code registry:///service}, with {@code ?group=} and {@code clusters=} (names with commas between).
 * A target that names a server, {@code registry://10.0.0.1:8848/orders}, needs no {@link NamingService}: the channel
 * makes one of its own and closes it. It also takes further {@code servers=}, a {@code namespace=} and a {@code zone=}.
 * gRPC finds this provider for such targets by itself.
 * Characters that have a meaning in addresses are written as {@code %XX}. Others are refused with an {@code
 * IllegalArgumentException} when the channel is built.
 *
 * <p><b>Weights</b> count with the policy of {@link WeightedBalancerProvider}. gRPC's own policies ignore them.
 *
 * <p><b>Ports</b>: the one of the instance, or the one that its metadata give as {@value #PORT} or, like
 * grpc-spring, as {@code gRPC_port}. An instance with a malformed one is left out.
 *
 * <p><b>No instances</b>: calls fail with {@code UNAVAILABLE} and a message that names the service. Wait-for-ready
 * calls wait instead. Running calls finish.
 *
 * <p><b>Several providers</b>: channels use the first registered one whose client is open. A provider that finds its
 * client closed removes itself from gRPC's default registry.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class RegistryNameResolverProvider extends NameResolverProvider {

    /** The metadata key for an instance's gRPC port, 1..65535. */
    public static final String PORT = FrameworkKeys.GRPC_PORT;

    /** The instance of an address, for load balancers: its metadata, weight and cluster. */
    @EquivalentAddressGroup.Attr
    public static final Attributes.Key<Instance> INSTANCE = Attributes.Key.create("registry-instance");

    /**
     * A provider with a client outranks one without. Both rank below DNS (5), because the top provider handles targets
     * without a scheme.
     */
    private static final int PRIORITY_WITHOUT = 3;

    private final @Nullable NamingService naming;

    /** Creates a provider for targets that name their servers. */
    public RegistryNameResolverProvider() {
        this.naming = null;
    }

    /**
     * Creates a provider for all targets.
     *
     * @param naming resolves targets that name no server. The application closes it, after its channels
     */
    public RegistryNameResolverProvider(NamingService naming) {
        this.naming = naming;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return naming == null ? PRIORITY_WITHOUT : PRIORITY_WITHOUT + 1;
    }

    @Override
    public String getDefaultScheme() {
        return Target.SCHEME;
    }

    @Override
    @SuppressWarnings("NullAway") // gRPC expects null for another provider's target
    public NameResolver newNameResolver(URI uri, NameResolver.Args args) {
        if (!Target.SCHEME.equals(uri.getScheme())) {
            return null;
        }
        Target target = Target.parse(uri);
        return new RegistryNameResolver(target, source(uri, target), args);
    }

    private NamingSource source(URI uri, Target target) {
        if (!target.servers().isEmpty()) {
            try {
                RegistryClient builder = RegistryClient.builder()
                        .serverAddr(target.servers())
                        .namespace(target.namespace())
                        .zone(target.zone());
                return NamingSource.own(builder);
            } catch (RegistryException e) {
                throw new IllegalArgumentException("target " + uri + ": " + e.getMessage(), e);
            }
        }
        NamingService given = naming;
        if (given == null) {
            throw new IllegalArgumentException("target: " + uri
                    + " (expected: a server, as in registry://host:port/service, or a provider with an open NamingService"
                    + " in gRPC's NameResolverRegistry)");
        }
        return NamingSource.of(() -> openClient(given));
    }

    /** gRPC prefers the provider that was registered first, so one whose client is closed must make way itself. */
    private NamingService openClient(NamingService own) {
        if (own.status().state() != ClientStatus.State.CLOSED) {
            return own;
        }
        NameResolverRegistry providers = NameResolverRegistry.getDefaultRegistry();
        providers.deregister(this);
        return providers.getProviderForScheme(Target.SCHEME) instanceof RegistryNameResolverProvider next
                        && next.naming != null
                ? next.openClient(next.naming)
                : own;
    }
}
