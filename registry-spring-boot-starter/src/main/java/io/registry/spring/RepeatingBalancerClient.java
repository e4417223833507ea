package io.registry.spring;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;
import org.springframework.cloud.loadbalancer.blocking.client.BlockingLoadBalancerClient;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.http.HttpHeaders;

/**
 * Repeats a call of RestClient or RestTemplate that could not connect. Both of Spring Cloud's interceptors, with and
 * without Spring Retry, make each attempt through the method below.
 *
 * <p><b>Threading</b>: any thread.
 */
final class RepeatingBalancerClient extends BlockingLoadBalancerClient {

    private final BalancerProperties settings;

    RepeatingBalancerClient(LoadBalancerClientFactory balancers, BalancerProperties settings) {
        super(balancers);
        this.settings = settings;
    }

    @Override
    public <T> T execute(String service, ServiceInstance instance, LoadBalancerRequest<T> request) throws IOException {
        // An application's own LoadBalancerRequest has no such context, and may do anything before it fails.
        if (!settings.repeatUnsentCalls()
                || !(request instanceof Request<?> described)
                || !(described.getContext() instanceof RequestDataContext http)) {
            return super.execute(service, instance, request);
        }
        Runnable restoreHeaders = saveHeaders(http.getClientRequest());
        try {
            return super.execute(service, instance, request);
        } catch (IOException | RuntimeException e) {
            ServiceInstance other = FailedConnects.isOne(e) ? another(service, instance, http) : null;
            if (other == null
                    || !FailedConnects.neverReached(instance, Attempts.method(described), e)
                    || !InterceptorChains.rewind(request)) {
                throw e;
            }
            restoreHeaders.run();
            return super.execute(service, other, request);
        }
    }

    /** All attempts share the headers, to which later interceptors would add theirs twice. */
    private static Runnable saveHeaders(@Nullable RequestData request) {
        HttpHeaders headers = request == null ? null : request.getHeaders();
        if (headers == null) {
            return () -> {};
        }
        Map<String, List<String>> saved = copy(headers);
        return () -> {
            // Headers that nobody has changed may be read-only.
            if (!saved.equals(copy(headers))) {
                headers.clear();
                saved.forEach(headers::put);
            }
        };
    }

    private static Map<String, List<String>> copy(HttpHeaders headers) {
        Map<String, List<String>> copy = new LinkedHashMap<>();
        headers.forEach((name, values) -> copy.put(name, new ArrayList<>(values)));
        return copy;
    }

    private @Nullable ServiceInstance another(String service, ServiceInstance failed, RequestDataContext http) {
        RequestData call = http.getClientRequest();
        ServiceInstance other = call == null
                ? null
                : choose(service, new DefaultRequest<>(new RetryableRequestContext(failed, call, http.getHint())));
        return other == null || CallObserver.address(other).equals(CallObserver.address(failed)) ? null : other;
    }
}
