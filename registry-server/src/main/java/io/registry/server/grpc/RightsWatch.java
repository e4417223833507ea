package io.registry.server.grpc;

import io.grpc.Status;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroTimer;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Attempt;
import io.registry.server.auth.Credentials;
import io.registry.server.auth.Principal;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.core.command.ConnectionOperator;
import io.registry.server.core.command.ConnectionResources;
import io.registry.server.core.model.account.Accounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes connections whose user was deleted or lost a permission in use, or whose API token has ended.
 * Instances, subscriptions, listeners and watches last as long as their connection and are authorized only once. The
 * client reconnects with its remaining permissions, and the instances that it may still register stay listed meanwhile.
 * A local user's changed password or expired login closes
 * nothing, because that would take running applications down.
 *
 * <p>An idle client does not show that it has renewed its JWT or its external login. So at the expiry it is asked to
 * reconnect, which keeps its instances listed and has everything authorized anew. The old connection is closed in any
 * case. That waits while the outage of a login source keeps the client from renewing.
 *
 * <p>A round looks only at API tokens and JWTs. After accounts change or a token ends, every connection is checked twice: it
 * knows only its last caller, and may hold what an earlier one was granted.
 *
 * <p>The instances of a connection that has already ended stay for the rest of their grace period, even without a
 * permission.
 *
 * <p><b>Threading</b>: rounds run on the timer, one at a time.
 */
final class RightsWatch {

    private static final Logger LOG = LoggerFactory.getLogger(RightsWatch.class);

    private static final Duration RECONNECT_WITHIN = Duration.ofSeconds(10);

    private final Duration every;
    private final ConnectionManager manager;
    private final ConnectionOperator operator;
    private final Authorizer authorizer;
    private final DistroTimer timer;
    private Accounts seen = Accounts.NONE;
    private Set<AccessPolicy.Standing> seenTokens = Set.of();

    /** Connections whose credential has expired, and that have not been asked to reconnect. */
    private final Set<Connection> overdue = new HashSet<>();

    /** Whether a second pass is due. A request authorized just before the change may take effect after the first. */
    private boolean again;

    /** Connections still to check. An overloaded loop rejects a check, and the next round retries it. */
    private Set<Connection> unchecked = ConcurrentHashMap.newKeySet();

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
        if (authorizer.policy().clientsMustLogIn()) {
            timer.after(every, this::round);
        }
    }

    void stop() {
        stopped = true;
    }

    private void round() {
        if (stopped) {
            return;
        }
        timer.after(every, this::round);
        AccessPolicy policy = authorizer.policy();
        Accounts now = policy.accounts();
        Set<AccessPolicy.Standing> tokens = policy.validTokens();
        boolean changed = !now.hasRightsOf(seen) || !tokens.containsAll(seenTokens);
        seenTokens = tokens;
        if (changed || again) {
            again = changed;
            seen = now;
            unchecked = ConcurrentHashMap.newKeySet();
            unchecked.addAll(manager.all());
        } else {
            manager.all().stream().filter(each -> policy.hasEnded(each.user())).forEach(unchecked::add);
        }
        Set<Connection> pending = unchecked;
        long nowMillis = policy.nowMillis();
        for (Connection connection : manager.all()) {
            if (connection.takeExpiry(nowMillis)) {
                // A later credential may allow less.
                pending.add(connection);
                overdue.add(connection);
            }
        }
        for (Connection connection : List.copyOf(overdue)) {
            Principal user = connection.user();
            if (!connection.registered() || user.provenUntilMillis() > nowMillis) {
                overdue.remove(connection);
                pending.add(connection);
            } else if (!policy.sources().isInGrace(user)) {
                overdue.remove(connection);
                renew(connection);
            }
        }
        pending.forEach(connection -> check(connection, pending));
    }

    private void renew(Connection connection) {
        if (!manager.reset(connection.client(), null, 0)) {
            return;
        }
        timer.after(RECONNECT_WITHIN, () -> {
            if (!stopped && connection.registered()) {
                LOG.info(
                        "connection closed, its JWT or login has expired: user={} client={}",
                        connection.user().label(),
                        connection.client());
                manager.evict(connection, Status.UNAUTHENTICATED.withDescription("token expired!"));
            }
        });
    }

    private void check(Connection connection, Set<Connection> from) {
        Principal user = connection.user();
        if (!user.isKnown() || !connection.registered()) {
            from.remove(connection);
            return;
        }
        var unused = operator.resources(connection.client())
                .thenCompose(held -> endRevoked(connection, user, held))
                .thenRun(() -> from.remove(connection));
    }

    /** Closes the connection, since a client asks again for what it was denied only after a reconnect. */
    private CompletionStage<?> endRevoked(Connection connection, Principal user, ConnectionResources held) {
        Use revoked = connection.registered() ? revoked(connection, user, held) : null;
        if (revoked == null) {
            return CompletableFuture.completedFuture(null);
        }
        // Instances are checked first, so any other denial means that all of them are permitted.
        List<ServiceKey> denied = !revoked.rule().equals(Rule.REGISTER)
                ? List.of()
                : held.published().stream()
                        .filter(key -> key.equals(revoked.service()) || !allows(connection, user, instances(key)))
                        .toList();
        boolean someStay = denied.size() < held.published().size();
        CompletionStage<?> removed = CompletableFuture.completedFuture(null);
        if (someStay) {
            for (ServiceKey key : denied) {
                removed =
                        removed.thenCompose(done -> operator.deregister(connection.origin(), connection.client(), key));
            }
        }
        return removed.thenRun(() -> {
            LOG.info(
                    "connection closed, permission revoked: user={} client={} {} {}",
                    user.label(),
                    connection.client(),
                    revoked.what(),
                    revoked.about());
            Status status = Status.PERMISSION_DENIED.withDescription(AccessPolicy.NOT_ALLOWED);
            if (someStay) {
                manager.evictWithGrace(connection, status);
            } else {
                manager.evict(connection, status);
            }
        });
    }

    /** A permission in use. The service is null for a listener or a fuzzy watch. */
    private record Use(
            String what,
            Rule rule,
            Resource about,
            @Nullable ServiceKey service) {}

    /** Returns the first use that the policy now denies, or null. */
    private @Nullable Use revoked(Connection connection, Principal user, ConnectionResources held) {
        for (Use use : uses(held)) {
            if (!allows(connection, user, use)) {
                return use;
            }
        }
        return null;
    }

    private boolean allows(Connection connection, Principal user, Use use) {
        Credentials none = Credentials.of(null, connection.remoteIp());
        Attempt attempt = new Attempt(none, connection.origin(), use.what(), use.service());
        return authorizer
                .policy()
                .decideAgain(attempt, user, use.rule(), use.about())
                .allowed();
    }

    private static Use instances(ServiceKey key) {
        return new Use("instances", Rule.REGISTER, Resource.of(key), key);
    }

    private static List<Use> uses(ConnectionResources held) {
        List<Use> uses = new ArrayList<>();
        held.published().forEach(key -> uses.add(instances(key)));
        held.subscribed().forEach(key -> uses.add(new Use("subscription", Rule.DISCOVER, Resource.of(key), key)));
        RequestTable.watched(held).forEach(about -> uses.add(new Use("watch", Rule.DISCOVER, about, null)));
        held.listened().forEach(key -> uses.add(new Use("listener", Rule.DISCOVER, Resource.of(key), null)));
        return uses;
    }
}
