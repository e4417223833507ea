package io.registry.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolver.ResolutionResult;
import io.grpc.Status;
import io.registry.api.error.RegistryException;
import io.registry.api.select.Outliers;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a channel when its addresses change, with the methods that gRPC 1.63 already has.
 *
 * <p><b>Threading</b>: the channel's synchronization context.
 */
final class ChannelUpdates {

    private static final Logger log = LoggerFactory.getLogger(RegistryNameResolver.class);

    /** A balancer quotes the attributes when it rejects an empty list, so its message names the service too. */
    private static final Attributes.Key<String> REASON = Attributes.Key.create("reason");

    private final Target target;
    private final NameResolver.Listener2 channel;
    private final NameResolver.ServiceConfigParser parser;
    private @Nullable Addresses last;

    ChannelUpdates(Target target, NameResolver.Listener2 channel, NameResolver.ServiceConfigParser parser) {
        this.target = target;
        this.channel = channel;
        this.parser = parser;
    }

    /** Returns the addresses that the channel has. */
    Addresses current() {
        return last == null ? Addresses.NONE : last;
    }

    void publish(Addresses addresses, Outliers outliers, String namespace) {
        if (addresses.equals(last)) {
            return;
        }
        Addresses before = current();
        last = addresses;
        log.debug("addresses: service={} addresses={}", target.describe(), addresses.groups());
        List<String> unusable = addresses.unusable();
        if (!unusable.isEmpty() && !unusable.equals(before.unusable())) {
            log.warn("skipping unusable instances: service={} instances={}", target.describe(), unusable);
        }
        if (!addresses.groups().isEmpty()) {
            channel.onResult(result(addresses.groups())
                    .setAttributes(Attributes.newBuilder()
                            .set(WeightedBalancer.OUTLIERS, outliers)
                            .build())
                    .build());
            return;
        }
        String reason =
                "no usable instance of " + target.describe() + (namespace.isEmpty() ? "" : " in namespace " + namespace)
                        + (unusable.isEmpty() ? "" : ", not usable: " + unusable);
        if (!before.groups().isEmpty()) {
            dropConnections(reason);
        }
        channel.onError(Status.UNAVAILABLE.withDescription(reason));
    }

    /** Fails the channel's calls, which also makes gRPC ask for a refresh after a backoff. */
    void fail(Throwable cause) {
        String reason = cause instanceof RegistryException ? cause.getMessage() : "registry call failed: " + cause;
        channel.onError(Status.UNAVAILABLE
                .withDescription(target.describe() + ": " + reason)
                .withCause(cause));
    }

    /**
     * Replaces the channel's balancer with a new one. The second result has no service config, which restores the
     * application's policy, timeouts and retries.
     */
    private void dropConnections(String reason) {
        channel.onResult(result(List.of())
                .setServiceConfig(NoInstancesBalancer.serviceConfig(parser))
                .build());
        channel.onResult(result(List.of())
                .setAttributes(Attributes.newBuilder().set(REASON, reason).build())
                .build());
    }

    @SuppressWarnings("deprecation") // setAddressesOrError needs gRPC 1.68
    private static ResolutionResult.Builder result(List<EquivalentAddressGroup> groups) {
        return ResolutionResult.newBuilder().setAddresses(groups);
    }
}
