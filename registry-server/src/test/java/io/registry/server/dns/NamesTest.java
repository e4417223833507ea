package io.registry.server.dns;

import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.check.Names;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.member.Problem;
import io.registry.server.core.model.naming.ServiceMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Which names exist, and to which service each leads. */
class NamesTest {

    private static final String SOA =
            "7f000001.addr.registry.internal. hostmaster.registry.internal. 1700000000 3600 600 86400 5";
    private static final ServiceKey PAY = new ServiceKey("public", "Shop_EU", "Pay_Api.v2");
    private static final ServiceKey STOCK = new ServiceKey("dev", "depot", "stock");

    private final DnsFixture dns = new DnsFixture();

    @BeforeEach
    void publish() {
        dns.publish("orders", at(1));
        dns.publish(PAY, at(2));
        dns.publish(STOCK, at(3).withCluster("East"), at(4).withCluster("west").withHealthy(false));
        dns.publish("providers:com.acme.OrderService:1.0.0:", at(5));
    }

    @ParameterizedTest
    @CsvSource({
        "orders, 1",
        "ORDERS.Registry.INTERNAL., 1",
        "orders.DEFAULT_GROUP, 1",
        "orders.default-group.public, 1",
        "default.orders.default-group.public, 1",
        "pay-api-v2.shop-eu, 2",
        "Pay_Api\\.v2.Shop_EU, 2",
        "stock.depot.dev, 3",
        "eAsT.sToCk.DePoT.dEv, 3",
        "providers-com-acme-orderservice-1-0-0, 5"
    })
    void everyFormResolvesInAnyCase(String name, int number) {
        assertThat(dns.addresses(name)).containsExactly("10.0.0." + number);
        assertThat(dns.answers(name, Type.SRV))
                .containsExactly("0 1 80 0a00000" + number + ".addr" + DnsFixture.DOMAIN);
        assertThat(dns.answers("_Any._TCP." + name, Type.SRV)).isEqualTo(dns.answers(name, Type.SRV));
    }

    @ParameterizedTest
    @CsvSource({
        "registry.internal., A",
        "addr, A",
        "public, A",
        "dev, SRV",
        "shop-eu, A",
        "default-group, A",
        "depot.dev, A",
        "_tcp.orders, SRV",
        "_tcp.east.stock.depot.dev, A",
        "_http._tcp.orders, A",
        "west.stock.depot.dev, A",
        "orders, AAAA",
        "orders, HTTPS",
        "orders, SOA",
        "orders, NS",
        "0a000001.addr, AAAA"
    })
    void parentsAndOtherTypesGetNoData(String name, String type) {
        assertNegative(dns.ask(name, Type.value(type)), Rcode.NOERROR);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "order",
                "de",
                "depot",
                "stock",
                "stock.depot",
                "stock.dev",
                "orders.shop-eu",
                "north.stock.depot.dev",
                "x.east.stock.depot.dev",
                "_tcp",
                "_tcp.dev",
                "_http._tcp",
                "_http._tcp.unknown",
                "_http._udp.orders",
                "0a0000.addr",
                "0a00000g.addr",
                "*"
            })
    void otherNamesDoNotExist(String name) {
        assertNegative(dns.ask(name, Type.SRV), Rcode.NXDOMAIN);
        assertNegative(dns.ask(name, Type.ANY), Rcode.NXDOMAIN);
    }

    @Test
    void aServiceExistsWithoutInstancesUntilItIsRemovedAndSoDoItsParents() {
        dns.publish(STOCK);
        assertNegative(dns.ask("stock.depot.dev", Type.A), Rcode.NOERROR);
        assertNegative(dns.ask("east.stock.depot.dev", Type.A), Rcode.NXDOMAIN);

        dns.core.loop.post(() -> dns.core.services.remove(STOCK));
        for (String name : List.of("stock.depot.dev", "depot.dev", "dev")) {
            assertNegative(dns.ask(name, Type.A), Rcode.NXDOMAIN);
        }

        assertThat(dns.core.operators.services().create(STOCK, ServiceMetadata.plain(false)))
                .isCompleted();
        assertNegative(dns.ask("stock.depot.dev", Type.A), Rcode.NOERROR);
        assertThat(dns.core.operators.services().delete(STOCK)).isCompleted();
        assertNegative(dns.ask("dev", Type.A), Rcode.NXDOMAIN);
    }

    @Test
    void theDomainNamesThisMember() {
        Message ns = dns.ask("registry.internal.", Type.NS);

        assertThat(dns.answers("registry.internal.", Type.SOA)).containsExactly(SOA);
        assertThat(DnsFixture.data(ns, Section.ANSWER)).containsExactly("7f000001.addr.registry.internal.");
        assertThat(DnsFixture.data(ns, Section.ADDITIONAL)).containsExactly("127.0.0.1");
        assertThat(dns.answers("orders", Type.ANY)).containsExactly("\"RFC8482\" \"\"");
    }

    @Test
    void anAddressHidesOnlyTheShortNameOfAServiceThatIsSpelledLikeOne() {
        ServiceKey hidden = new ServiceKey("public", "addr", "7f000002");
        dns.publish(hidden, at(6));
        dns.publish(new ServiceKey("public", "addr", "book"), at(7));

        assertThat(dns.addresses("7F000002.ADDR")).containsExactly("127.0.0.2");
        assertThat(dns.addresses("book.addr")).containsExactly("10.0.0.7");
        assertThat(dns.addresses(dns.server.nameOf(hidden) + ".")).containsExactly("10.0.0.6");
    }

    @Test
    void theNameOfAServiceIsItsShortest() {
        assertThat(dns.server.nameOf(service("orders"))).isEqualTo("orders.registry.internal");
        assertThat(dns.server.nameOf(PAY)).isEqualTo("pay-api-v2.shop-eu.registry.internal");
        assertThat(dns.server.nameOf(STOCK)).isEqualTo("stock.depot.dev.registry.internal");
        assertThat(dns.server.nameOf(service("unknown"))).isNull();
    }

    @Test
    void overlongNamesThatBeginAlikeStayApart() {
        for (int i = 1; i <= 2; i++) {
            ServiceKey key = new ServiceKey(
                    "n".repeat(Names.NAMESPACE_MAX),
                    "g".repeat(Names.GROUP_MAX),
                    "s".repeat(Names.SERVICE_MAX - 1) + i);
            dns.publish(key, at(i));

            assertThat(dns.addresses(dns.server.nameOf(key) + ".")).containsExactly("10.0.0." + i);
        }
        assertThat(clashes()).isEmpty();
    }

    @Test
    void servicesThatFoldAlikeAreNotMerged() {
        dns.publish("a_b", at(1));
        dns.publish("A.B", at(2));
        assertThat(dns.addresses("a_b")).containsExactly("10.0.0.2");

        dns.publish("a-b", at(3));
        assertThat(dns.addresses("a-b")).containsExactly("10.0.0.3");
        assertThat(dns.server.nameOf(service("a_b"))).isNull();
        assertThat(clashes()).singleElement().satisfies(problem -> {
            assertThat(problem.subject()).isEqualTo("a-b.registry.internal");
            assertThat(problem.values())
                    .isEqualTo(Map.of(
                            "count",
                            "3",
                            "services",
                            "public@@DEFAULT_GROUP@@a-b, public@@DEFAULT_GROUP@@A.B, public@@DEFAULT_GROUP@@a_b"));
        });

        dns.publish("a-b");
        dns.publish("A.B");
        assertThat(dns.addresses("a-b")).containsExactly("10.0.0.1");
        assertThat(clashes()).isEmpty();
    }

    @Test
    void theSearchForClashesIsBounded() {
        for (int i = 0; i <= 40; i++) {
            for (String name : List.of("a-" + i, "a_" + i)) {
                ClientId client = dns.core.connect(name).client;
                assertThat(dns.core.operators.connections().register(CoreFixture.CALLER, client, service(name), at(1)))
                        .isCompleted();
            }
        }

        assertThat(clashes()).hasSize(40);
    }

    @Test
    void lookalikeNamespacesGroupsAndClustersDoNotTakeAName() {
        dns.publish(new ServiceKey("Public", "DEFAULT_GROUP", "orders"), at(8));
        dns.publish(new ServiceKey("public", "DEFAULT-GROUP", "orders"), at(8));
        dns.publish(new ServiceKey("public", "default-group", "orders"), at(8));
        dns.publish(STOCK, at(8).withCluster("East"), at(3).withCluster("east"));

        assertThat(dns.addresses("orders")).containsExactly("10.0.0.1");
        assertThat(dns.addresses("east.stock.depot.dev")).containsExactly("10.0.0.3");
    }

    @Test
    void otherNamespacesThanThePublishedDoNotExist() {
        DnsFixture limited = new DnsFixture(Set.of("dev"), 0);
        limited.publish("orders", at(1));
        limited.publish(new ServiceKey("Dev", "depot", "secret"), at(2));
        limited.publish(STOCK, at(3));

        assertThat(limited.addresses("stock.depot.dev")).containsExactly("10.0.0.3");
        for (String name : List.of("orders", "public", "default-group", "secret.depot.dev")) {
            assertNegative(limited.ask(name, Type.A), Rcode.NXDOMAIN);
        }
        assertThat(limited.server.nameOf(service("orders"))).isNull();
    }

    private List<Problem> clashes() {
        List<Problem> found = new ArrayList<>();
        dns.server.reportClashes(found::add);
        return found;
    }

    private static void assertNegative(Message reply, int rcode) {
        assertThat(reply.getRcode()).as("%s", reply).isEqualTo(rcode);
        assertThat(reply.getHeader().getFlag(Flags.AA)).isTrue();
        assertThat(reply.getSection(Section.ANSWER)).isEmpty();
        assertThat(reply.getSection(Section.AUTHORITY))
                .singleElement()
                .hasToString("registry.internal.\t5\tIN\tSOA\t" + SOA);
    }

    private static Instance at(int number) {
        return Instance.of("10.0.0." + number, 80);
    }
}
