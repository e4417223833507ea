package io.registry.grpc;

import io.registry.api.ClientStatus;
import io.registry.api.NamingService;
import io.registry.api.listen.ServiceChange;
import io.registry.api.listen.ServiceListener;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.Outliers;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A client of one service that has only the blocking methods, and whose list and failures a test sets. */
final class FakeNaming {

    private static final ServiceKey SERVICE = new ServiceKey("public", ServiceKey.DEFAULT_GROUP, "greeter");

    private final NamingService client = (NamingService)
            Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {NamingService.class}, this::invoke);
    private final Map<String, Throwable> failures = new HashMap<>();
    private final Set<ServiceListener> listeners = new HashSet<>();
    private final Outliers outliers;
    private List<Instance> instances = List.of();
    private boolean failed;

    FakeNaming() {
        this(Outliers.none());
    }

    FakeNaming(Outliers outliers) {
        this.outliers = outliers;
    }

    NamingService client() {
        return client;
    }

    synchronized void list(Instance... now) {
        instances = List.of(now);
        listeners.forEach(this::notify);
    }

    synchronized void fail(String method, Throwable failure) {
        failures.put(method, failure);
    }

    synchronized boolean hasFailed() {
        return failed;
    }

    synchronized void mend() {
        failures.clear();
    }

    synchronized boolean subscribed() {
        return !listeners.isEmpty();
    }

    private void notify(ServiceListener listener) {
        listener.onChange(new ServiceChange(SERVICE, instances, List.of(), List.of(), List.of()));
    }

    private synchronized @Nullable Object invoke(Object self, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("outliers")) {
            return outliers;
        }
        if (method.isDefault()) {
            return InvocationHandler.invokeDefault(self, method, arguments);
        }
        Throwable failure = failures.get(method.getName());
        if (failure != null) {
            failed = true;
            throw failure;
        }
        switch (method.getName()) {
            case "getAllInstances" -> {
                return instances;
            }
            case "status" -> {
                return new ClientStatus(ClientStatus.State.CONNECTED, "", 0, 0, 0, 0, Map.of());
            }
            case "subscribe" -> {
                ServiceListener listener = (ServiceListener) arguments[3];
                if (listeners.add(listener) && !instances.isEmpty()) {
                    notify(listener);
                }
            }
            case "unsubscribe" -> listeners.remove((ServiceListener) arguments[3]);
            default -> throw new UnsupportedOperationException(method.getName());
        }
        return null;
    }
}
