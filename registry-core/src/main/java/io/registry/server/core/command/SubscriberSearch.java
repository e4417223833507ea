package io.registry.server.core.command;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.member.PeerCommand;
import io.registry.server.core.member.Subscription;
import io.registry.server.core.member.SubscriptionFilter;
import io.registry.server.core.member.Subscriptions;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.push.PushService;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists the HTTP and gRPC subscriptions of this node or of all members. It fetches them in pages, so memory use does
 * not grow with the list.
 *
 * <p><b>Threading</b>: any thread; never blocks. Scans and callbacks run on a separate thread.
 */
public final class SubscriberSearch {

    /** Local pages can be larger than remote ones, because their entries share existing strings. */
    private static final int LOCAL_ENTRIES_MAX = 200_000;

    /** The deadline for all pages together; shorter than the HTTP request timeout. */
    private static final Duration TIMEOUT = Duration.ofSeconds(6);

    private final DistroClock clock;
    private final ClientManager clients;
    private final PushService pushes;
    private final HttpSubscriptions http;
    private final Members members;
    private final Executor thread;

    /** {@code thread} must run one task at a time. */
    public SubscriberSearch(
            DistroClock clock,
            ClientManager clients,
            PushService pushes,
            HttpSubscriptions http,
            Members members,
            Executor thread) {
        this.clock = clock;
        this.clients = clients;
        this.pushes = pushes;
        this.http = http;
        this.members = members;
        this.thread = thread;
        members.handleAsync(PeerCall.LIST_SUBSCRIPTIONS, this::page);
    }

    /**
     * Finds subscriptions.
     *
     * @param everywhere whether to include the other members
     * @param each receives the matches in order, before the result completes
     * @return the sorted HTTP addresses of members whose lists are missing or incomplete; fails if {@code each} throws
     */
    public CompletableFuture<List<String>> find(
            SubscriptionFilter filter, boolean everywhere, Consumer<Subscription> each) {
        List<Source> sources = new ArrayList<>(List.of(new Source(null)));
        if (everywhere) {
            members.membership().others().forEach(member -> sources.add(new Source(member)));
        }
        return new Search(filter, sources, each, clock.monotonicMillis() + TIMEOUT.toMillis()).next();
    }

    /** Returns one page to another member. */
    private CompletableFuture<Subscriptions> page(PeerCommand.ListSubscriptions command) {
        return CompletableFuture.supplyAsync(
                () -> here(command.filter(), command.after(), Subscriptions.REPLY_ENTRIES_MAX)
                        .truncated(),
                thread);
    }

    private Subscriptions here(SubscriptionFilter filter, @Nullable Subscription after, int max) {
        Subscriptions.First first = new Subscriptions.First(after, max);
        ServiceKey wanted = filter.service();
        if (wanted == null) {
            ClientId id = new ClientId(filter.client());
            ClientId client = clients.details(id) == null ? HttpSubscriptions.idOf(filter.client()) : id;
            pushes.subscriptions(client)
                    .forEach((service, filters) -> filters.forEach(clusters -> add(first, client, service, clusters)));
        } else {
            List<ServiceKey> matching = filter.part() ? pushes.subscribedServices(filter::matches) : List.of(wanted);
            for (ServiceKey service : matching) {
                pushes.forSubscribers(service, (client, clusters) -> add(first, client, service, clusters));
            }
        }
        return first.toSubscriptions();
    }

    private void add(Subscriptions.First first, ClientId client, ServiceKey service, String clusters) {
        ConnectionDetails details = clients.details(client);
        if (details != null) {
            first.add(new Subscription(
                    client.value(),
                    true,
                    service,
                    clusters,
                    details.address().apparent(),
                    details.remotePort(),
                    details.version(),
                    details.appName()));
            return;
        }
        HttpSubscriptions.Endpoint endpoint = http.endpoint(client, service, clusters);
        if (endpoint != null) {
            first.add(new Subscription(
                    endpoint.address(),
                    false,
                    service,
                    clusters,
                    endpoint.ip(),
                    endpoint.port(),
                    endpoint.agent(),
                    endpoint.app()));
        }
    }

    /** The unconsumed part of one member's page. {@code member} is null for this node. */
    private static final class Source {

        private final @Nullable ClusterMember member;
        private final Queue<Subscription> page = new ArrayDeque<>();
        private @Nullable Subscription last;
        private boolean more = true;

        Source(@Nullable ClusterMember member) {
            this.member = member;
        }

        void take(Subscriptions found) {
            page.addAll(found.entries());
            more = found.more() && !found.entries().isEmpty();
            last = found.entries().isEmpty()
                    ? last
                    : found.entries().get(found.entries().size() - 1);
        }
    }

    /** Merges the members' sorted pages. */
    private final class Search {

        private final SubscriptionFilter filter;
        private final List<Source> sources;
        private final Consumer<Subscription> each;
        private final long untilMillis;
        private final List<String> unreachable = new ArrayList<>();

        Search(SubscriptionFilter filter, List<Source> sources, Consumer<Subscription> each, long untilMillis) {
            this.filter = filter;
            this.sources = sources;
            this.each = each;
            this.untilMillis = untilMillis;
        }

        /** Fetches the next page of every exhausted source in parallel, then continues the merge. */
        CompletableFuture<List<String>> next() {
            CompletableFuture<?>[] asked = sources.stream()
                    .filter(source -> source.page.isEmpty() && source.more)
                    .map(this::ask)
                    .toArray(CompletableFuture[]::new);
            return CompletableFuture.allOf(asked)
                    .thenComposeAsync(
                            all -> isDone()
                                    ? CompletableFuture.completedFuture(
                                            unreachable.stream().sorted().toList())
                                    : next(),
                            thread);
        }

        private CompletableFuture<?> ask(Source source) {
            ClusterMember member = source.member;
            if (member == null) {
                return CompletableFuture.runAsync(
                        () -> source.take(here(filter, source.last, LOCAL_ENTRIES_MAX)), thread);
            }
            var request = new PeerCommand.ListSubscriptions(filter, source.last);
            long left = Math.max(0, untilMillis - clock.monotonicMillis());
            Duration deadline = Duration.ofMillis(Math.min(left, Members.DEADLINE.toMillis()));
            return members.askLazily(member.id(), PeerCall.LIST_SUBSCRIPTIONS, request, deadline)
                    .thenApplyAsync(Supplier::get, thread)
                    .handleAsync(
                            (found, failure) -> {
                                if (found == null) {
                                    source.more = false;
                                    unreachable.add(member.http());
                                } else {
                                    source.take(found);
                                }
                                return true;
                            },
                            thread);
        }

        /** Emits entries until a source needs its next page; returns true when all sources are finished. */
        private boolean isDone() {
            while (true) {
                Source first = null;
                Subscription next = null;
                for (Source source : sources) {
                    Subscription head = source.page.peek();
                    if (head == null && source.more) {
                        return false;
                    }
                    if (head != null && (next == null || head.compareTo(next) < 0)) {
                        first = source;
                        next = head;
                    }
                }
                if (first == null || next == null) {
                    return true;
                }
                first.page.remove();
                each.accept(next);
            }
        }
    }
}
