package io.registry.server.core.command;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroChange;
import io.registry.distro.DistroListener;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.member.PeerCommand;
import io.registry.server.core.member.SubscriberAcks;
import io.registry.server.core.push.AckStatus;
import io.registry.server.core.push.PushService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Waits until a service's subscribers on all members have acknowledged a client's writes. A member that is unreachable
 * or lacks the write counts as one missing subscriber.
 *
 * <p>A subscriber that is reconnecting is not counted: it receives the newest list when it subscribes again.
 *
 * <p><b>Threading</b>: listener methods on the loop, the others on any thread.
 */
public final class SubscriberWait implements DistroListener<ServiceKey, ClientData> {

    /** Extra time for a member's reply; less than the extra time that clients allow. */
    private static final Duration GRACE = Duration.ofMillis(400);

    private final RegistryLoop loop;
    private final DistroClock clock;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final ClientManager clients;
    private final PushService pushes;
    private final Membership membership;
    private final LongCalls<PeerCommand.AwaitSubscribers, SubscriberAcks> calls;
    private final PendingReplication waits;

    public SubscriberWait(
            RegistryLoop loop,
            DistroClock clock,
            DistroProtocol<ServiceKey, ClientData> distro,
            ClientManager clients,
            PushService pushes,
            Members members) {
        this.loop = loop;
        this.clock = clock;
        this.distro = distro;
        this.clients = clients;
        this.pushes = pushes;
        this.membership = members.membership();
        this.calls = new LongCalls<>(loop, clock, members, PeerCall.AWAIT_SUBSCRIBERS);
        this.waits = new PendingReplication(loop, distro);
        members.handleAsync(PeerCall.AWAIT_SUBSCRIBERS, this::here);
    }

    /**
     * Waits for all current subscribers of the service.
     *
     * @param client the writer, which must be connected to this node
     * @param timeout ends the wait; the result may complete slightly later
     */
    public CompletionStage<SubscriberAcks> everywhere(ClientId client, ServiceKey service, Duration timeout) {
        CompletableFuture<SubscriberAcks> result = new CompletableFuture<>();
        return loop.call(() -> {
                    clients.checkConnected(client);
                    CompletableFuture<SubscriberAcks> acks = onThisNode(service, timeout);
                    DistroRecord<ClientData> written = distro.known(client);
                    long contentTime = written == null ? 0 : written.version().contentTime();
                    for (ClusterMember member : membership.others()) {
                        acks = acks.thenCombine(
                                on(member, service, client, contentTime, timeout), SubscriberAcks::plus);
                    }
                    pass(acks, result);
                    return true;
                })
                .thenCompose(begun -> result);
    }

    /** Waits for this node's subscribers on behalf of another member. */
    private CompletionStage<SubscriberAcks> here(PeerCommand.AwaitSubscribers command) {
        CompletableFuture<SubscriberAcks> acks = new CompletableFuture<>();
        return loop.call(() -> {
                    long until = clock.monotonicMillis() + command.timeout().toMillis();
                    waits.await(command.writer(), command.contentTime(), command.timeout(), known -> {
                        if (known) {
                            long left = Math.max(0, until - clock.monotonicMillis());
                            pass(onThisNode(command.service(), Duration.ofMillis(left)), acks);
                        } else {
                            acks.completeExceptionally(new RegistryException(
                                    ErrorCode.ILLEGAL_STATE,
                                    "the change has not arrived within "
                                            + command.timeout().toMillis() + " ms"));
                        }
                    });
                    return true;
                })
                .thenCompose(begun -> acks);
    }

    @Override
    public void changed(DistroChange<ServiceKey, ClientData> change) {
        waits.changed(change.client());
    }

    private CompletableFuture<SubscriberAcks> onThisNode(ServiceKey service, Duration timeout) {
        CompletableFuture<SubscriberAcks> acks = new CompletableFuture<>();
        try {
            pushes.awaitAcks(service, timeout, found -> acks.complete(named(found)));
        } catch (RegistryException e) {
            acks.completeExceptionally(e);
        }
        return acks;
    }

    private CompletableFuture<SubscriberAcks> on(
            ClusterMember member, ServiceKey service, ClientId writer, long contentTime, Duration timeout) {
        CompletableFuture<SubscriberAcks> reply = calls.ask(
                member.id(),
                timeout,
                GRACE,
                left -> new PeerCommand.AwaitSubscribers(service, writer, contentTime, left));
        return MemberResult.of(member, reply).thenApply(SubscriberWait::withMember);
    }

    private static SubscriberAcks withMember(MemberResult<SubscriberAcks> result) {
        ClusterMember member = result.member();
        SubscriberAcks acks = result.value();
        if (acks == null) {
            return SubscriberAcks.unknown("member " + member.http() + ": " + result.problem());
        }
        List<String> names = acks.missing().stream()
                .map(name -> name + " at " + member.http())
                .toList();
        return new SubscriberAcks(acks.subscribers(), acks.missingCount(), names);
    }

    private SubscriberAcks named(AckStatus acks) {
        List<String> names = new ArrayList<>();
        for (ClientId client : acks.missing()) {
            if (names.size() < SubscriberAcks.NAMED_MAX) {
                names.add(displayName(client));
            }
        }
        return new SubscriberAcks(acks.subscribers(), acks.missing().size(), names);
    }

    /** Returns a client's address and application, or its id if it has disconnected. */
    private String displayName(ClientId client) {
        ConnectionDetails details = clients.details(client);
        return details == null
                ? client.value()
                : details.address().apparent() + ":" + details.remotePort() + " " + details.appName();
    }

    private static <T> void pass(CompletableFuture<T> from, CompletableFuture<T> to) {
        var unused = from.whenComplete((value, failure) -> {
            if (failure == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(failure);
            }
        });
    }
}
