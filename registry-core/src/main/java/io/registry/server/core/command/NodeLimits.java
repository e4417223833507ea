package io.registry.server.core.command;

import io.registry.api.check.Names;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.client.Reserve;
import io.registry.server.core.model.Fault;
import io.registry.server.core.service.ServiceManager;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The capacity limits of this node.
 *
 * @param instances an instance counts once per publisher
 * @param instanceBytes the heap for services and instances; see {@link HeapAdmission}
 * @param batch instances per batch
 * @param metadata total UTF-16 units in the keys and values of one instance, service or cluster
 */
public record NodeLimits(int services, int instances, long instanceBytes, int batch, int metadata) {

    public void checkMetadata(Map<String, String> given) {
        Names.checkTexts(given);
        long length = Names.metadataLength(given);
        if (length > metadata) {
            throw Fault.TOO_LONG.error(
                    "Param 'Metadata' is illegal, the param length should not exceed " + metadata + ". (current: "
                            + length
                            + " characters in all keys and values; the server's setting is registry.limits.metadata)",
                    "metadata",
                    metadata);
        }
    }

    /**
     * Rejects a string that exceeds {@code max} UTF-16 units or has an unpaired surrogate. Accepts null.
     *
     * @param name the parameter's name for the error message
     */
    public static void checkText(String name, @Nullable String value, int max) {
        if (value != null && value.length() > max) {
            throw Fault.TOO_LONG.error(
                    name + ": " + value.length() + " characters (expected: at most " + max + ")", name, max);
        }
        if (value != null && !Names.isText(value)) {
            throw Fault.BAD_TEXT.error(name + ": half a surrogate pair (expected: text)");
        }
    }

    /** Rejects a further service or further instances. Without a holder, nothing is taken from the {@link Reserve}. */
    void check(ServiceManager manager, @Nullable HolderId holder, boolean newService, int newInstances) {
        int used = manager.serviceCount();
        if (newService && used >= services) {
            checkReserve(
                    manager.holdings().services(),
                    holder,
                    used,
                    1,
                    "services of this node: " + used + " (expected: fewer than " + services + " to add one)");
        }
        used = manager.instanceCount();
        if (newInstances > 0 && used + newInstances > instances) {
            checkReserve(
                    manager.holdings().instances(),
                    holder,
                    used,
                    newInstances,
                    "instances of this node: " + used + " and " + newInstances + " more (expected: at most " + instances
                            + ")");
        }
    }

    private static void checkReserve(
            Reserve<HolderId> reserve, @Nullable HolderId holder, int used, int more, String full) {
        if (holder == null || !reserve.admits(holder, used, more)) {
            throw Fault.LIMIT_REACHED.error(holder == null ? full : full + reserve.blame(holder));
        }
    }
}
