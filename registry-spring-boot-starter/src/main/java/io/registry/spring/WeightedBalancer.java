package io.registry.spring;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.NoopServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.LoadBalancerEnvironmentPropertyUtils;
import org.springframework.cloud.loadbalancer.support.SimpleObjectProvider;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;

/**
 * Spring Cloud's round robin, which draws an instance by weight if the weights differ. It draws among the instances that
 * all of Spring's filters have left.
 *
 * <p>Spring's own {@code weighted} repeats each instance in the list. That list is built for every call and may have
 * millions of elements, a light instance gets its calls in bursts, and a retry can return to the instance that failed.
 *
 * <p><b>Threading</b>: any thread.
 */
final class WeightedBalancer extends RoundRobinLoadBalancer {

    WeightedBalancer(ObjectProvider<ServiceInstanceListSupplier> instances, Environment environment) {
        super(
                new SimpleObjectProvider<>(
                        new Draw(instances.getIfAvailable(NoopServiceInstanceListSupplier::new), environment)),
                environment.getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME));
    }

    private static final class Draw extends DelegatingServiceInstanceListSupplier {

        /** {@code ServerWebExchangeUtils.GATEWAY_LOADBALANCER_RESPONSE_ATTR}; the starter does not depend on the gateway. */
        private static final String GATEWAY_CHOICE =
                "org.springframework.cloud.gateway.support.ServerWebExchangeUtils.gatewayLoadBalancerResponse";

        private final boolean avoidPrevious;

        Draw(ServiceInstanceListSupplier instances, Environment environment) {
            super(instances);
            avoidPrevious = LoadBalancerEnvironmentPropertyUtils.trueOrMissingForClientOrDefault(
                    environment, "retry.avoid-previous-instance");
        }

        @Override
        public Flux<List<ServiceInstance>> get() {
            return getDelegate().get().map(Draw::among);
        }

        @Override
        @SuppressWarnings("rawtypes") // Spring Cloud's signature
        public Flux<List<ServiceInstance>> get(Request request) {
            ServiceInstance failed = avoidPrevious && request != null ? previous(request.getContext()) : null;
            return getDelegate().get(request).map(all -> among(failed == null ? all : without(failed, all)));
        }

        /** Returns the instance of the last attempt if this is a retry, else null. */
        private static @Nullable ServiceInstance previous(@Nullable Object context) {
            if (context instanceof RetryableRequestContext retry) {
                return retry.getPreviousServiceInstance();
            }
            RequestData call = context instanceof RequestDataContext data ? data.getClientRequest() : null;
            Map<String, Object> attributes = call == null ? null : call.getAttributes();
            return attributes != null
                            && attributes.get(GATEWAY_CHOICE) instanceof Response<?> choice
                            && choice.getServer() instanceof ServiceInstance instance
                    ? instance
                    : null;
        }

        /** Spring's own filter misses the gateway's retries, and an instance whose weight has changed since. */
        private static List<ServiceInstance> without(ServiceInstance failed, List<ServiceInstance> all) {
            List<ServiceInstance> others = all.stream()
                    .filter(each -> each.getPort() != failed.getPort()
                            || !each.getHost().equals(failed.getHost()))
                    .toList();
            return others.isEmpty() ? all : others;
        }

        /** Returns all instances if their weights are equal, and else one. */
        private static List<ServiceInstance> among(List<ServiceInstance> instances) {
            double sum = 0;
            boolean equal = true;
            for (ServiceInstance instance : instances) {
                sum += weight(instance);
                equal &= weight(instance) == weight(instances.get(0));
            }
            if (equal) {
                return instances;
            }
            double rest = ThreadLocalRandom.current().nextDouble() * sum;
            int drawn = instances.size() - 1;
            while (drawn > 0 && rest >= weight(instances.get(drawn))) {
                rest -= weight(instances.get(drawn--));
            }
            return List.of(instances.get(drawn));
        }

        /** Instances of other discovery clients are all alike. */
        private static double weight(ServiceInstance instance) {
            return instance instanceof ObservedInstance ours ? ours.weight() : 1;
        }
    }
}
