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
import io.registry.server.core.push.FuzzyPattern;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends connections whose user is gone, or has lost the right to something that goes on for them: instances, subscriptions
 * and watches last as long as their connection, and are not asked for again. The client may come again with what it still
 * may. Another password, and a token that ends, end no connection: that would take down what runs.
 *
 * <p>Costs one comparison per round, and two looks at what each connection holds after a change of the accounts.
 *
 * <p><b>Threading</b>: rounds run where the timer runs them, one at a time.
 */
final class RightsWatch {

    private static final Logger LOG = LoggerFactory.getLogger(RightsWatch.class);

    private final Duration every;
    private final ConnectionManager manager;
    private final ConnectionOperator operator;
    private final Authorizer door;
    private final DistroTimer timer;
    private @Nullable Accounts seen;

    /** Whether all are looked at once more: what was allowed just before a change may have begun after the first look. */
    private boolean again;

    /** The connections that have yet to be looked at. A look may fail, since the loop refuses what is too much for it. */
    private Set<Connection> left = Set.of();

    private volatile boolean stopped;

    RightsWatch(
            Duration every,
            ConnectionManager manager,
            ConnectionOperator operator,
            Authorizer door,
            DistroTimer timer) {
        this.every = every;
        this.manager = manager;
        this.operator = operator;
        this.door = door;
        this.timer = timer;
    }

    /** Begins to look. */
    void start() {
        timer.after(every, this::round);
    }

    /** Looks no more. */
    void stop() {
        stopped = true;
    }

    // The same accounts are the same object until something about them changes.
    @SuppressWarnings("ReferenceEquality")
    private void round() {
        if (stopped) {
            return;
        }
        timer.after(every, this::round);
        AccessPolicy policy = door.policy();
        Accounts now = policy.accounts();
        if (now != seen || again) {
            again = now != seen;
            seen = now;
            Set<Connection> all = ConcurrentHashMap.newKeySet();
            if (policy.clientsAreAsked()) {
                all.addAll(manager.all());
            }
            left = all;
        }
        Set<Connection> looked = left;
        looked.forEach(connection -> look(connection, looked));
    }

    private void look(Connection connection, Set<Connection> from) {
        Principal user = connection.user();
        if (!user.isKnown() || !connection.registered()) {
            from.remove(connection);
            return;
        }
        var unused = operator.held(connection.client()).thenAccept(held -> {
            Loss loss = loss(user, held);
            if (loss != null && connection.registered()) {
                LOG.info(
                        "connection ended, its user may no longer do what it does: user={} client={} {} {}",
                        user.name(),
                        connection.client(),
                        loss.what(),
                        loss.about());
                door.record()
                        .accept(new RegistryEvent.Refused(
                                connection.origin().as(user.name()),
                                loss.what(),
                                loss.service(),
                                AccessPolicy.NOT_ALLOWED));
                manager.evict(connection, Status.PERMISSION_DENIED.withDescription(AccessPolicy.NOT_ALLOWED));
            }
            from.remove(connection);
        });
    }

    /** What somebody has lost the right to; the service is null where it is a pattern. */
    private record Loss(
            String what, Resource about, @Nullable ServiceKey service) {}

    private @Nullable Loss loss(Principal user, ConnectionResources held) {
        AccessPolicy policy = door.policy();
        for (ServiceKey service : held.published()) {
            if (!policy.allows(user, Rule.REGISTER, Resource.of(service))) {
                return new Loss("instances", Resource.of(service), service);
            }
        }
        for (ServiceKey service : held.subscribed()) {
            if (!policy.allows(user, Rule.DISCOVER, Resource.of(service))) {
                return new Loss("subscription", Resource.of(service), service);
            }
        }
        for (FuzzyPattern pattern : held.watched()) {
            Resource about = PayloadAccess.resource(pattern);
            if (!policy.allows(user, Rule.DISCOVER, about)) {
                return new Loss("watch", about, null);
            }
        }
        return null;
    }
}
