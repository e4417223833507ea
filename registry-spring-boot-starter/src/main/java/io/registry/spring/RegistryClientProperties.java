package io.registry.spring;

import io.registry.api.model.ServiceKey;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of the registry client.
 *
 * @param enabled Whether to create a client.
 * @param serverAddr Comma-separated host:port addresses of the servers. The default applies only without an endpoint.
 * @param namespace Namespace id.
 * @param group Group for discovery, and default group for registration.
 * @param username User name. If empty, the client does not log in.
 * @param password Password of the user.
 * @param properties Further client properties, by their own names.
 */
@ConfigurationProperties("registry.client")
public record RegistryClientProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("127.0.0.1:8848") String serverAddr,
        @DefaultValue(ServiceKey.DEFAULT_NAMESPACE) String namespace,
        @DefaultValue(ServiceKey.DEFAULT_GROUP) String group,
        @DefaultValue("") String username,
        @DefaultValue("") String password,
        @DefaultValue Map<String, String> properties) {

    public RegistryClientProperties {
        properties = Map.copyOf(properties);
    }

    /** Leaves out the password, and the values of the further properties, which may hold one too. */
    @Override
    public String toString() {
        return "RegistryClientProperties[enabled=" + enabled + ", serverAddr=" + serverAddr + ", namespace=" + namespace
                + ", group=" + group + ", username=" + username + ", properties=" + properties.keySet() + "]";
    }
}
