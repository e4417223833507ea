package io.registry.server.grpc;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.core.event.RegistryEvent;
import java.util.function.Consumer;

/**
 * Authorizes gRPC requests and reports to the audit log.
 *
 * @param audit receives denials and configuration changes; called from any thread, must not block
 */
public record Authorizer(AccessPolicy policy, Consumer<? super RegistryEvent> audit) {}
