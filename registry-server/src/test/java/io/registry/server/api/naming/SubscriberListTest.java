package io.registry.server.api.naming;

import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.command.SubscriberSearch;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.Membership;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.member.PeerCallException;
import io.registry.server.core.member.Subscription;
import io.registry.server.core.member.SubscriptionFilter;
import io.registry.server.core.member.Subscriptions;
import io.registry.server.core.member.TestMembers;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.query.Paging;
import io.registry.server.core.service.Selection;
import io.registry.server.net.ip.CallerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Paging through the subscribers of three members. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class SubscriberListTest {

    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    private final CoreFixture core = new CoreFixture();
    private final Map<NodeId, List<Subscription>> others = new TreeMap<>(Map.of(N2, List.of(), N3, List.of()));

    /** How many subscriptions the others tell at once. */
    private int told = Subscriptions.REPLY_ENTRIES_MAX;

    private int questions;
    private final HttpSubscriptions http =
            new HttpSubscriptions(core.loop, core.time, core.pushes, (endpoint, ready) -> core.connect("http"));
    private final Members members =
            TestMembers.over(new Three(new NodeId("n1")), (peer, command, deadline) -> answer(peer, command));
    private final SubscriberSearch search =
            new SubscriberSearch(core.time, core.clients, core.pushes, http, members, Runnable::run);
    private final SubscriberList list = new SubscriberList(search);

    private record Three(NodeId self) implements Membership {

        @Override
        public List<ClusterMember> members() {
            return Stream.of("n1", "n2", "n3")
                    .map(id -> new ClusterMember(new NodeId(id), id + ":8848", id + ":9849", id + ":7848"))
                    .toList();
        }

        @Override
        public Optional<NodeId> leader() {
            return Optional.empty();
        }

        @Override
        public void listen(Listener listener) {}
    }

    private CompletableFuture<byte[]> answer(NodeId peer, byte[] question) {
        questions++;
        List<Subscription> there = others.get(peer);
        if (there == null) {
            return CompletableFuture.failedFuture(
                    new PeerCallException(PeerCallException.Reason.REFUSED, "kind of command: 9"));
        }
        Members other = TestMembers.alone(new Three(peer));
        other.handle(PeerCall.LIST_SUBSCRIPTIONS, command -> {
            Subscriptions.First first = new Subscriptions.First(command.after(), told);
            there.stream()
                    .filter(each -> command.filter().matches(each.service())
                            || command.filter().client().equals(each.client()))
                    .forEach(first::add);
            return first.toSubscriptions();
        });
        return other.answer(members.membership().self(), question).toCompletableFuture();
    }

    private SubscriberList.Found page(String part, boolean everywhere, int page, int size) {
        return list.page(SubscriptionFilter.containing(service(part)), everywhere, new Paging(page, size))
                .toCompletableFuture()
                .join();
    }

    private void subscribe(String client, String ip, int port, String app, ServiceKey service, String clusters) {
        ClientId id = new ClientId(client);
        core.operators
                .connections()
                .connected(
                        id,
                        new ConnectionDetails(CallerAddress.direct(ip), port, "sdk", app, Map.of(), 0),
                        HolderId.ofConnection(id),
                        core.connect("of " + client));
        core.operators.connections().subscribe(id, service, Selection.of(clusters));
    }

    private static Subscription there(String client, String ip, int port, String app, String service) {
        return new Subscription(client, true, service(service), "", ip, port, "sdk", app);
    }

    @Test
    void pagesFollowEachOtherInTheOrderOfServices() {
        for (int i = 0; i < 25; i++) {
            CoreFixture.Receiver client = core.connect("c" + i);
            core.operators.connections().subscribe(client.client, service("s" + (i * 7 + 10) % 25), Selection.ALL);
            core.operators.connections().subscribe(client.client, service("other"), Selection.ALL);
        }
        List<String> services = new ArrayList<>();
        for (int page = 1; page <= 4; page++) {
            SubscriberList.Found found = page("s", false, page, 10);

            assertThat(found.page().totalCount()).isEqualTo(25);
            found.page().pageItems().forEach(row -> services.add(row.service().name()));
        }

        assertThat(services).hasSize(25).isSorted().doesNotHaveDuplicates();
        assertThat(page("s", false, 1, 0).page().pageItems()).isEmpty();
        assertThat(questions).as("others were asked").isZero();
    }

    @Test
    void anApplicationAtAnAddressIsOneRowHoweverOftenItIsConnected() {
        subscribe("c1", "10.0.0.1", 5001, "shop", service("orders"), "");
        subscribe("c2", "10.0.0.1", 5002, "shop", service("orders"), "east");
        subscribe("c3", "10.0.0.1", 5003, "billing", service("orders"), "");
        subscribe("c4", "10.0.0.2", 5001, "shop", service("orders"), "");
        others.put(N2, List.of(there("c5", "10.0.0.1", 5004, "shop", "orders")));
        http.renew(service("orders"), Selection.ALL, new HttpSubscriptions.Endpoint("10.0.0.1", 6000, "sdk", "shop"));

        SubscriberList.Found found = page("orders", true, 1, 10);

        assertThat(found.page().totalCount()).isEqualTo(4);
        assertThat(found.page().pageItems())
                .extracting(row -> row.address() + " " + row.port() + " " + row.app())
                .containsExactly("10.0.0.1 0 billing", "10.0.0.1 0 shop", "10.0.0.1:6000 6000 shop", "10.0.0.2 0 shop");
        assertThat(found.unreachable()).isEmpty();
    }

    @Test
    void pagesGoThroughTheListsOfAllMembersWhichTellAFewAtATime() {
        told = 3;
        List<Subscription> second = new ArrayList<>();
        List<Subscription> third = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            String client = "c" + i;
            String ip = "10.0.0." + (100 + i);
            switch (i % 3) {
                case 0 -> subscribe(client, ip, i, "shop", service("orders"), "");
                case 1 -> second.add(there(client, ip, i, "shop", "orders"));
                default -> third.add(there(client, ip, i, "shop", "orders"));
            }
        }
        others.putAll(Map.of(N2, second, N3, third));
        List<String> addresses = new ArrayList<>();

        for (int page = 1; page <= 5; page++) {
            SubscriberList.Found found = page("orders", true, page, 7);
            assertThat(found.page().totalCount()).isEqualTo(30);
            found.page().pageItems().forEach(row -> addresses.add(row.address()));
        }

        assertThat(addresses).hasSize(30).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void unreachableMemberIsReportedAndOthersAreListed() {
        subscribe("c1", "10.0.0.1", 5001, "shop", service("orders"), "");
        others.put(N3, List.of(there("c2", "10.0.0.2", 5001, "shop", "orders")));
        others.remove(N2);

        SubscriberList.Found found = page("orders", true, 1, 10);

        assertThat(found.page().pageItems())
                .extracting(SubscriberList.Row::address)
                .containsExactly("10.0.0.1", "10.0.0.2");
        assertThat(found.unreachable()).containsExactly("n2:8848");
    }

    @Test
    void oneClientIsFoundWhereverItIsConnected() {
        others.put(N3, List.of(there("c2", "10.0.0.2", 5001, "shop", "orders")));
        List<Subscription> found = new ArrayList<>();

        search.find(SubscriptionFilter.ofClient("c2"), true, found::add).join();

        assertThat(found).isEqualTo(others.get(N3));
    }

    @Test
    void oneAnswerIsBoundedInBytes() {
        String app = "x".repeat(1_000_000);
        Subscriptions all = new Subscriptions(
                Stream.of("a", "b", "c")
                        .map(client -> there(client, "10.0.0.1", 1, app, "orders"))
                        .toList(),
                false);

        assertThat(all.truncated().entries()).hasSize(2);
        assertThat(all.truncated().more()).isTrue();
        assertThat(new Subscriptions(all.entries().subList(0, 1), false)
                        .truncated()
                        .more())
                .isFalse();
    }
}
