package io.registry.spring;

import io.registry.api.select.Outliers;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Reports the calls to one service to its {@link Outliers}. All of Spring Cloud's clients complete a call when the headers
 * of its response arrive, so a long stream is not slow. WebClient and the gateway report nothing of a cancelled call;
 * {@link Attempts} ends that.
 *
 * <p><b>Threading</b>: any thread.
 */
final class CallObserver implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {

    /** Beyond this, the oldest open call is dropped. It has long been counted as late. */
    private static final int OPEN_MAX = 10_000;

    private final Outliers outliers;

    /**
     * By the identity hash of the request, which keeps no request or body alive. Equal requests are different calls. A
     * rare collision only mistakes the result of one call.
     */
    private final Map<Integer, Outliers.Call> open = Collections.synchronizedMap(new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Integer, Outliers.Call> eldest) {
            return size() > OPEN_MAX;
        }
    });

    CallObserver(DiscoveredInstances instances, Environment environment) {
        outliers = instances.outliers(environment.getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME));
    }

    Outliers outliers() {
        return outliers;
    }

    /** Returns the address as the registry lists it. */
    static String address(ServiceInstance instance) {
        return instance instanceof ObservedInstance ours
                ? ours.address()
                : instance.getHost() + ":" + instance.getPort();
    }

    @Override
    public void onStart(Request<Object> request) {
        // No instance is chosen yet.
    }

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> choice) {
        ServiceInstance instance = choice == null ? null : choice.getServer();
        if (instance == null) {
            return;
        }
        Integer key = System.identityHashCode(request);
        Outliers.Call call = outliers.begin(address(instance));
        open.put(key, call);
        Attempts attempts = Attempts.of(request);
        if (attempts != null) {
            attempts.begin(request, instance, () -> {
                open.remove(key, call);
                call.close();
            });
        }
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> completion) {
        Outliers.Call call = open.remove(System.identityHashCode(completion.getLoadBalancerRequest()));
        if (call == null) {
            return;
        }
        Throwable failure = completion.getThrowable();
        int status = status(completion.getClientResponse());
        if (failure != null && isInterruption(failure)) {
            call.close();
        } else if (failure != null) {
            call.failed(describe(failure));
        } else if (completion.getClientResponse() instanceof ClientHttpResponse) {
            // Spring Cloud passes on the bare response if it has failed to read the status, and drops that failure.
            call.failed("no response");
        } else if (status / 100 == 5) {
            call.failed("status " + status);
        } else {
            call.succeeded();
        }
    }

    /** Returns 0 if there is none. A type of Spring Web here would break applications that do not have that. */
    private static int status(@Nullable Object response) {
        HttpStatusCode status = response instanceof ResponseData data ? data.getHttpStatus() : null;
        return status == null ? 0 : status.value();
    }

    /** That is how a blocking caller cancels. */
    private static boolean isInterruption(Throwable failure) {
        return Thread.currentThread().isInterrupted()
                || NestedExceptionUtils.getMostSpecificCause(failure) instanceof InterruptedException;
    }

    /** Leaves out the message, which may quote a URL with secrets. */
    private static String describe(Throwable failure) {
        return FailedConnects.isOne(failure)
                ? "cannot connect"
                : NestedExceptionUtils.getMostSpecificCause(failure).getClass().getSimpleName();
    }
}
