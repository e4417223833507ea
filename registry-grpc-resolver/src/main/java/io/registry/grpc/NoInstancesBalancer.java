package io.registry.grpc;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolver;
import io.grpc.Status;
import java.util.List;
import java.util.Map;

/**
 * A balancer without connections. Selecting it for a moment makes a channel shut down its own balancer, and with it the
 * connections: {@code round_robin} would keep using them after an empty list or an error.
 */
final class NoInstancesBalancer extends LoadBalancer {

    private static final String POLICY = "registry_no_instances";

    static {
        LoadBalancerRegistry.getDefaultRegistry().register(new Provider());
    }

    private NoInstancesBalancer() {}

    /** Returns the service config that selects this balancer. */
    static NameResolver.ConfigOrError serviceConfig(NameResolver.ServiceConfigParser parser) {
        return parser.parseServiceConfig(Map.of("loadBalancingConfig", List.of(Map.of(POLICY, Map.of()))));
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses addresses) {
        return Status.OK;
    }

    @Override
    public void handleNameResolutionError(Status error) {
        // The channel's own balancer is back before an error is reported.
    }

    @Override
    public void shutdown() {
        // Nothing is open.
    }

    private static final class Provider extends LoadBalancerProvider {

        @Override
        public boolean isAvailable() {
            return true;
        }

        @Override
        public int getPriority() {
            return WeightedBalancerProvider.PRIORITY;
        }

        @Override
        public String getPolicyName() {
            return POLICY;
        }

        @Override
        public LoadBalancer newLoadBalancer(Helper helper) {
            return new NoInstancesBalancer();
        }
    }
}
