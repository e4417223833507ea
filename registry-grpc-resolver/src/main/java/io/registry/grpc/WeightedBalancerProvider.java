package io.registry.grpc;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;

/**
 * The load balancing policy {@value #POLICY}: {@code round_robin}, but each connected instance gets a share of the calls
 * that follows its weight in the registry. gRPC finds this provider by itself.
 */
public final class WeightedBalancerProvider extends LoadBalancerProvider {

    /** The name for {@code defaultLoadBalancingPolicy}, or for a service config. */
    public static final String POLICY = "registry_weighted";

    /** What gRPC recommends for a policy without rivals. */
    static final int PRIORITY = 5;

    /** For gRPC. */
    public WeightedBalancerProvider() {}

    @Override
    public boolean isAvailable() {
        return true;
    }

    @Override
    public int getPriority() {
        return PRIORITY;
    }

    @Override
    public String getPolicyName() {
        return POLICY;
    }

    @Override
    public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
        return new WeightedBalancer(helper);
    }
}
