package io.registry.spring;

import java.lang.reflect.Field;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.loadbalancer.BlockingLoadBalancerInterceptor;
import org.springframework.cloud.client.loadbalancer.DeferringLoadBalancerInterceptor;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestAdapter;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Lets a request of RestClient or RestTemplate run again on Spring Framework 6, which Spring Boot 3.5 has. That goes through
 * the interceptors with one iterator, so a second attempt would skip all that follow the balancer's, and be sent without
 * their signature, encryption or compression. No API reaches that iterator.
 */
final class InterceptorChains {

    /** Spring Framework 7 composes the interceptors with this method. */
    private static final boolean REUSABLE =
            ClassUtils.hasAtLeastOneMethodWithName(ClientHttpRequestInterceptor.class, "andThen");

    private InterceptorChains() {}

    /** Prepares a request for another attempt. Returns false if it is not built as expected, and must not be repeated. */
    static boolean rewind(LoadBalancerRequest<?> request) {
        if (REUSABLE) {
            return true;
        }
        Object inner = request;
        while (inner instanceof LoadBalancerRequestAdapter<?, ?>) {
            inner = read(inner, "delegate");
        }
        Object execution = read(read(inner, "clientHttpRequestData"), "execution");
        Field iterator = field(execution, "iterator");
        if (iterator == null || !(read(read(execution, "this$0"), "interceptors") instanceof List<?> interceptors)) {
            return false;
        }
        for (int next = interceptors.size(); next > 0; next--) {
            Object previous = interceptors.get(next - 1);
            if (previous instanceof BlockingLoadBalancerInterceptor
                    || previous instanceof DeferringLoadBalancerInterceptor) {
                ReflectionUtils.setField(iterator, execution, interceptors.listIterator(next));
                return true;
            }
        }
        return false;
    }

    private static @Nullable Object read(@Nullable Object owner, String name) {
        Field field = field(owner, name);
        return field == null ? null : ReflectionUtils.getField(field, owner);
    }

    private static @Nullable Field field(@Nullable Object owner, String name) {
        Field field = owner == null ? null : ReflectionUtils.findField(owner.getClass(), name);
        if (field != null) {
            ReflectionUtils.makeAccessible(field);
        }
        return field;
    }
}
