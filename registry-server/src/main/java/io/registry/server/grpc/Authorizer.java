package io.registry.server.grpc;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.core.event.RegistryEvent;
import java.util.function.Consumer;

/**
 * What gRPC requests are authorized by and audited in.
 *
 * @param audit receives configuration changes; called from any thread, must not block
 */
public record Authorizer(AccessPolicy policy, Consumer<? super RegistryEvent> audit) {}
