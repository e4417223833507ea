package io.registry.spring;

import io.registry.api.model.Instance;
import java.net.URI;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.context.ApplicationListener;

/**
 * Exposes the application's registration to Spring Cloud. Address and port are known once it is registered. It then
 * publishes the event that Spring Cloud's health indicator, among others, waits for.
 *
 * <p><b>Threading</b>: any thread.
 */
final class OwnInstance
        implements org.springframework.cloud.client.serviceregistry.Registration,
                ApplicationListener<ApplicationStartedEvent> {

    private final Registration registration;

    OwnInstance(Registration registration) {
        this.registration = registration;
    }

    @Override
    public void onApplicationEvent(ApplicationStartedEvent event) {
        if (registration.instance() != null) {
            event.getApplicationContext().publishEvent(new InstanceRegisteredEvent<>(this, this));
        }
    }

    private ServiceInstance now() {
        Instance instance = registration.instance();
        return instance == null
                ? new KnownInstance("", registration.service(), "localhost", 0, Map.of())
                : new KnownInstance(
                        instance.address(),
                        registration.service(),
                        instance.ip(),
                        instance.port(),
                        instance.metadata());
    }

    @Override
    public @Nullable String getInstanceId() {
        return now().getInstanceId();
    }

    @Override
    public String getServiceId() {
        return now().getServiceId();
    }

    @Override
    public String getHost() {
        return now().getHost();
    }

    @Override
    public int getPort() {
        return now().getPort();
    }

    @Override
    public boolean isSecure() {
        return now().isSecure();
    }

    @Override
    public @Nullable String getScheme() {
        return now().getScheme();
    }

    @Override
    public URI getUri() {
        return now().getUri();
    }

    @Override
    public @Nullable Map<String, String> getMetadata() {
        return now().getMetadata();
    }
}
