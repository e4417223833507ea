package io.registry.server.grpc;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.core.event.RegistryEvent;
import java.util.function.Consumer;

/**
 * Who decides about requests, and who is told of those that are refused.
 *
 * @param policy decides
 * @param record takes what is refused, and what is changed as an operator does; from any thread, without blocking
 */
public record Authorizer(AccessPolicy policy, Consumer<? super RegistryEvent> record) {}
