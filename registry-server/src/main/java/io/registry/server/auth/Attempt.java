package io.registry.server.auth;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.event.Origin;
import org.jspecify.annotations.Nullable;

/**
 * A call that asks for access, with what the audit log records if it is denied.
 *
 * @param action for example {@code POST /v1/ns/instance} or {@code InstanceRequest}
 * @param service null if the call names none
 */
public record Attempt(
        Credentials credentials,
        Origin origin,
        String action,
        @Nullable ServiceKey service) {}
