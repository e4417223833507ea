package io.registry.server.grpc;

import io.grpc.Status;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroTimer;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Principal;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.core.command.ConnectionOperator;
import io.registry.server.core.command.ConnectionResources;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.persistent.Accounts;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes connections whose user was deleted or lost a permission in use. Instances, subscriptions and watches last as
 * long as their connection and are authorized only once. The client may reconnect with its remaining permissions. A
 * changed password or an expired token closes nothing, because that would take running applications down.
 *
 * <p>A round costs one comparison. After accounts change, every connection is checked twice.
 *
 * <p><b>Threading</b>: rounds run on the timer, one at a time.
 */
final class RightsWatch {

    private static final Logger LOG = LoggerFactory.getLogger(RightsWatch.class);

    private final Duration every;
    private final ConnectionManager manager;
    private final ConnectionOperator operator;
    private final Authorizer authorizer;
    private final DistroTimer timer;
    private @Nullable Accounts seen;

    /** Whether a second pass is due. A request authorized just before the change may take effect after the first. */
    private boolean again;

    /** Connections still to check. An overloaded loop rejects a check, and the next round retries it. */
    private Set<Connection> unchecked = Set.of();

    private volatile boolean stopped;

    RightsWatch(
            Duration every,
            ConnectionManager manager,
            ConnectionOperator operator,
            Authorizer authorizer,
            DistroTimer timer) {
        this.every = every;
        this.manager = manager;
        this.operator = operator;
        this.authorizer = authorizer;
        this.timer = timer;
    }

    void start() {
        timer.after(every, this::round);
    }

    void stop() {
        stopped = true;
    }

    // {@link Accounts} is immutable, so comparing references detects a change.
    @SuppressWarnings("ReferenceEquality")
    private void round() {
        if (stopped) {
            return;
        }
        timer.after(every, this::round);
        AccessPolicy policy = authorizer.policy();
        Accounts now = policy.accounts();
        if (now != seen || again) {
            again = now != seen;
            seen = now;
            Set<Connection> all = ConcurrentHashMap.newKeySet();
            if (policy.clientsMustLogIn()) {
                all.addAll(manager.all());
            }
            unchecked = all;
        }
        Set<Connection> pending = unchecked;
        pending.forEach(connection -> check(connection, pending));
    }

    private void check(Connection connection, Set<Connection> from) {
        Principal user = connection.user();
        if (!user.isKnown() || !connection.registered()) {
            from.remove(connection);
            return;
        }
        var unused = operator.resources(connection.client()).thenAccept(held -> {
            Revoked revoked = revoked(user, held);
            if (revoked != null && connection.registered()) {
                LOG.info(
                        "connection closed, permission revoked: user={} client={} {} {}",
                        user.name(),
                        connection.client(),
                        revoked.what(),
                        revoked.about());
                authorizer
                        .audit()
                        .accept(new RegistryEvent.Refused(
                                connection.origin().as(user.name()),
                                revoked.what(),
                                revoked.service(),
                                AccessPolicy.NOT_ALLOWED));
                manager.evict(connection, Status.PERMISSION_DENIED.withDescription(AccessPolicy.NOT_ALLOWED));
            }
            from.remove(connection);
        });
    }

    /** A revoked permission. The service is null for a fuzzy watch. */
    private record Revoked(
            String what, Resource about, @Nullable ServiceKey service) {}

    private @Nullable Revoked revoked(Principal user, ConnectionResources held) {
        AccessPolicy policy = authorizer.policy();
        for (ServiceKey service : held.published()) {
            if (!policy.allows(user, Rule.REGISTER, Resource.of(service))) {
                return new Revoked("instances", Resource.of(service), service);
            }
        }
        for (ServiceKey service : held.subscribed()) {
            if (!policy.allows(user, Rule.DISCOVER, Resource.of(service))) {
                return new Revoked("subscription", Resource.of(service), service);
            }
        }
        for (Resource about : RequestTable.watched(held)) {
            if (!policy.allows(user, Rule.DISCOVER, about)) {
                return new Revoked("watch", about, null);
            }
        }
        return null;
    }
}
