package io.registry.server.core.command;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.service.ServiceManager;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What this node takes in at the most.
 *
 * @param services how many services
 * @param instances how many instances, the same one counted once for each of its publishers
 * @param batch how many instances one batch may have
 * @param metadata how many UTF-16 units the keys and values of an instance, a service or a cluster may have together
 */
public record NodeLimits(int services, int instances, int batch, int metadata) {

    /** Refuses metadata that are too long. */
    public void checkMetadata(Map<String, String> given) {
        long length = Names.metadataLength(given);
        if (length > metadata) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "Param 'Metadata' is illegal, the param length should not exceed " + metadata + ". (current: "
                            + length
                            + " characters in all keys and values; the server's setting is registry.limits.metadata)");
        }
    }

    /**
     * Refuses a text that is too long, or none because half a character is missing; null passes.
     *
     * @param name what it is, as the caller knows it
     * @param max the most UTF-16 units that it may have
     */
    public static void checkText(String name, @Nullable String value, int max) {
        if (value != null && value.length() > max) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    name + ": " + value.length() + " characters (expected: at most " + max + ")");
        }
        if (value != null && !Names.isText(value)) {
            throw new RegistryException(ErrorCode.INVALID_PARAMETER, name + ": half a surrogate pair (expected: text)");
        }
    }

    /** Refuses what would exceed the limits. */
    void check(ServiceManager manager, boolean newService, int newInstances) {
        if (newService && manager.serviceCount() >= services) {
            throw new RegistryException(
                    ErrorCode.OVER_LIMIT,
                    "services of this node: " + manager.serviceCount() + " (expected: fewer than " + services
                            + " to add one)");
        }
        if (newInstances > 0 && manager.instanceCount() + newInstances > instances) {
            throw new RegistryException(
                    ErrorCode.OVER_LIMIT,
                    "instances of this node: " + manager.instanceCount() + " and " + newInstances
                            + " more (expected: at most " + instances + ")");
        }
    }
}
