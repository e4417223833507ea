package io.registry.client;

import io.registry.api.ConfigService;
import java.util.Properties;

/** Creates a {@link ConfigService} from the properties that {@link NamingFactory} takes. */
public final class ConfigFactory {

    private ConfigFactory() {}

    /**
     * Creates a service for the default namespace.
     *
     * @param serverAddr comma-separated {@code host:port} addresses
     */
    public static ConfigService createConfigService(String serverAddr) {
        return RegistryClient.builder().serverAddr(serverAddr).buildConfig();
    }

    /**
     * Creates a service. {@code docs/reference/client.md} lists the properties.
     *
     * @throws io.registry.api.error.RegistryException with {@code INVALID_PARAMETER} if a property is malformed, or the
     *     transport is HTTP
     */
    public static ConfigService createConfigService(Properties properties) {
        return ClientProperties.read(properties, System.getProperties()).buildConfig();
    }
}
