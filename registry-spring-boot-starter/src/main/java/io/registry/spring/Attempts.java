package io.registry.spring;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * The attempts of one call, for clients that choose an instance out of our sight. The balancer and the {@link
 * CallObserver} find this object among the request's attributes or, with OpenFeign, on the calling thread.
 *
 * <p>A call is repeated if its only attempt could not connect. After the application's own retries it is not, since an
 * earlier one may have arrived.
 *
 * <p><b>Threading</b>: any thread.
 */
final class Attempts {

    /** The name of the request's attribute. */
    static final String ATTRIBUTE = Attempts.class.getName();

    private static final ThreadLocal<Attempts> OF_THREAD = new ThreadLocal<>();

    interface Blocking<T> {
        T call() throws IOException;
    }

    private final boolean repeats;
    private final AtomicInteger count = new AtomicInteger();
    private volatile boolean alternatives;
    private volatile @Nullable ServiceInstance instance;
    private volatile String method = "";
    private volatile Runnable onCancel = () -> {};
    private volatile @Nullable ServiceInstance unreached;

    Attempts(BalancerProperties settings) {
        repeats = settings.repeatUnsentCalls();
    }

    static @Nullable Attempts of(@Nullable Request<?> request) {
        return attribute(request, ATTRIBUTE) instanceof Attempts attempts ? attempts : OF_THREAD.get();
    }

    static @Nullable Object attribute(@Nullable Request<?> request, String name) {
        RequestData call = data(request);
        Map<String, Object> attributes = call == null ? null : call.getAttributes();
        return attributes == null ? null : attributes.get(name);
    }

    /** Returns the HTTP method, or an empty string if the request is of another kind. */
    static String method(Request<?> request) {
        RequestData call = data(request);
        return call == null ? "" : String.valueOf(call.getHttpMethod());
    }

    private static @Nullable RequestData data(@Nullable Request<?> request) {
        return request != null && request.getContext() instanceof RequestDataContext data
                ? data.getClientRequest()
                : null;
    }

    void chooseAmong(int instances) {
        alternatives = instances > 1;
    }

    void begin(Request<?> request, ServiceInstance chosen, Runnable cancel) {
        count.incrementAndGet();
        method = method(request);
        instance = chosen;
        onCancel = cancel;
    }

    /** Returns the instance that the repetition must avoid, or null during the first attempt. */
    @Nullable
    ServiceInstance unreached() {
        return unreached;
    }

    <T> T run(Blocking<T> attempt) throws IOException {
        Attempts outer = OF_THREAD.get();
        OF_THREAD.set(this);
        try {
            return attempt.call();
        } catch (IOException | RuntimeException e) {
            if (mayRepeat(e) && neverArrived(e)) {
                return attempt.call();
            }
            throw e;
        } finally {
            if (outer == null) {
                OF_THREAD.remove();
            } else {
                OF_THREAD.set(outer);
            }
        }
    }

    <T> Mono<T> run(Mono<T> first, Function<Throwable, Mono<T>> second) {
        return first.onErrorResume(
                        this::mayRepeat,
                        failure -> Mono.fromSupplier(() -> neverArrived(failure))
                                .subscribeOn(Schedulers.boundedElastic())
                                .flatMap(unsent -> unsent ? second.apply(failure) : Mono.error(failure)))
                .doOnCancel(() -> onCancel.run());
    }

    private boolean mayRepeat(Throwable failure) {
        return repeats && alternatives && count.get() == 1 && FailedConnects.isOne(failure);
    }

    private boolean neverArrived(Throwable failure) {
        ServiceInstance tried = instance;
        unreached = tried;
        return tried != null && FailedConnects.neverReached(tried, method, failure);
    }
}
