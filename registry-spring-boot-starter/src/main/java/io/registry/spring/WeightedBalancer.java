package io.registry.spring;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.NoopServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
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
                new SimpleObjectProvider<>(new Draw(instances.getIfAvailable(NoopServiceInstanceListSupplier::new))),
                environment.getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME));
    }

    private static final class Draw extends DelegatingServiceInstanceListSupplier {

        Draw(ServiceInstanceListSupplier instances) {
            super(instances);
        }

        @Override
        public Flux<List<ServiceInstance>> get() {
            return getDelegate().get().map(Draw::among);
        }

        @Override
        @SuppressWarnings("rawtypes") // Spring Cloud's signature
        public Flux<List<ServiceInstance>> get(Request request) {
            return getDelegate().get(request).map(Draw::among);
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
