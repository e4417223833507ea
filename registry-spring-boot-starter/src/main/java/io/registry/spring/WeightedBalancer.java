package io.registry.spring;

import io.registry.api.select.Outliers;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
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
 * Spring Cloud's round robin, which draws an instance by weight if the weights differ or calls go wrong. It draws
 * among the instances that all of Spring's filters have left, and avoids the outliers among them.
 *
 * <p>Spring's own {@code weighted} repeats each instance in the list. That list is built for every call and may have
 * millions of elements, a light instance gets its calls in bursts, and a retry can return to the instance that failed.
 *
 * <p><b>Threading</b>: any thread.
 */
final class WeightedBalancer extends RoundRobinLoadBalancer {

    WeightedBalancer(
            ObjectProvider<ServiceInstanceListSupplier> instances, CallObserver calls, Environment environment) {
        super(
                new SimpleObjectProvider<>(new Draw(
                        instances.getIfAvailable(NoopServiceInstanceListSupplier::new), calls.outliers(), environment)),
                environment.getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME));
    }

    private static final class Draw extends DelegatingServiceInstanceListSupplier {

        /** {@code ServerWebExchangeUtils.GATEWAY_LOADBALANCER_RESPONSE_ATTR}; the starter does not depend on the gateway. */
        private static final String GATEWAY_CHOICE =
                "org.springframework.cloud.gateway.support.ServerWebExchangeUtils.gatewayLoadBalancerResponse";

        private final Outliers outliers;
        private final boolean avoidPrevious;

        Draw(ServiceInstanceListSupplier instances, Outliers outliers, Environment environment) {
            super(instances);
            this.outliers = outliers;
            avoidPrevious = LoadBalancerEnvironmentPropertyUtils.trueOrMissingForClientOrDefault(
                    environment, "retry.avoid-previous-instance");
        }

        @Override
        public Flux<List<ServiceInstance>> get() {
            return getDelegate().get().map(this::among);
        }

        @Override
        @SuppressWarnings("rawtypes") // Spring Cloud's signature
        public Flux<List<ServiceInstance>> get(Request request) {
            Attempts attempts = Attempts.of(request);
            ServiceInstance unreached = attempts == null ? null : attempts.unreached();
            ServiceInstance failed = unreached == null && avoidPrevious ? previous(request) : unreached;
            return getDelegate().get(request).map(all -> {
                if (attempts != null) {
                    attempts.chooseAmong(all.size());
                }
                return among(failed == null ? all : without(failed, all));
            });
        }

        /** Returns the instance of the last attempt if this is a retry, else null. */
        private static @Nullable ServiceInstance previous(@Nullable Request<?> request) {
            if (request != null && request.getContext() instanceof RetryableRequestContext retry) {
                return retry.getPreviousServiceInstance();
            }
            return Attempts.attribute(request, GATEWAY_CHOICE) instanceof Response<?> choice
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

        /** Returns all instances if they may take turns, and else one. */
        private List<ServiceInstance> among(List<ServiceInstance> instances) {
            double sum = 0;
            boolean equal = true;
            for (ServiceInstance instance : instances) {
                sum += weight(instance);
                equal &= weight(instance) == weight(instances.get(0));
            }
            if (instances.isEmpty() || (equal && outliers.allWell())) {
                return instances;
            }
            double total = sum;
            Supplier<ServiceInstance> draw = equal
                    ? () -> instances.get(ThreadLocalRandom.current().nextInt(instances.size()))
                    : () -> byWeight(instances, total);
            return List.of(outliers.choose(instances, draw, CallObserver::address, Draw::weight));
        }

        private static ServiceInstance byWeight(List<ServiceInstance> instances, double sum) {
            double rest = ThreadLocalRandom.current().nextDouble() * sum;
            int drawn = instances.size() - 1;
            while (drawn > 0 && rest >= weight(instances.get(drawn))) {
                rest -= weight(instances.get(drawn--));
            }
            return instances.get(drawn);
        }

        /** Instances of other discovery clients are all alike. */
        private static double weight(ServiceInstance instance) {
            return instance instanceof ObservedInstance ours ? ours.weight() : 1;
        }
    }
}
