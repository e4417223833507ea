package io.registry.spring;

import io.registry.api.model.ServiceKey;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of the registry client.
 *
 * @param enabled whether to create a client
 * @param serverAddr comma-separated {@code host:port} addresses
 * @param namespace the namespace id
 * @param group the group for discovery, and the default group for registration
 * @param username the user name; empty to skip login
 * @param password the user's password
 * @param properties additional client properties, by their own names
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
}
