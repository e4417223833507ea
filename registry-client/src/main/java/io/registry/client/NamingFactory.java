package io.registry.client;

import io.registry.api.NamingService;
import java.util.Properties;

/** Creates a {@link NamingService} from properties, using nacos-client's property names. */
public final class NamingFactory {

    private NamingFactory() {}

    /**
     * Creates a service for the default namespace.
     *
     * @param serverAddr comma-separated {@code host:port} addresses
     */
    public static NamingService createNamingService(String serverAddr) {
        return RegistryClient.builder().serverAddr(serverAddr).build();
    }

    /**
     * Creates a service. {@code docs/reference/client.md} lists the properties. Unknown properties are ignored,
     * unless they start with {@code registry.}; those are rejected as typos.
     *
     * @throws io.registry.api.error.RegistryException with {@code INVALID_PARAMETER} if a property is malformed
     */
    public static NamingService createNamingService(Properties properties) {
        return ClientProperties.read(properties, System.getProperties()).build();
    }
}
