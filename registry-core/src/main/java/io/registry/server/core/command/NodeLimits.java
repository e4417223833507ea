package io.registry.server.core.command;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.service.ServiceManager;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The capacity limits of this node.
 *
 * @param instances an instance counts once per publisher
 * @param batch instances per batch
 * @param metadata total UTF-16 units in the keys and values of one instance, service or cluster
 */
public record NodeLimits(int services, int instances, int batch, int metadata) {

    public void checkMetadata(Map<String, String> given) {
        Names.checkTexts(given);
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
     * Rejects a string that exceeds {@code max} UTF-16 units or has an unpaired surrogate. Accepts null.
     *
     * @param name the parameter's name for the error message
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
