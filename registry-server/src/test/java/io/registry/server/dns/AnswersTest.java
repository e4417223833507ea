package io.registry.server.dns;

import static io.registry.server.dns.DnsFixture.DOMAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.command.TrafficOperator;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.TrafficRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Which records the instances of a service become. */
class AnswersTest {

    private static final ServiceKey ORDERS = CoreFixture.service("orders");
    private static final String ONE = "10.0.0.1";
    private static final String TWO = "10.0.0.2";

    private final DnsFixture dns = new DnsFixture();

    @Test
    void healthWeightAndTheEnabledFlagApplyAtOnce() {
        Instance two = Instance.of(TWO, 80);
        for (Instance out :
                List.of(two.withHealthy(false), two.with(0, true, Map.of()), two.with(1, false, Map.of()))) {
            dns.publish(ORDERS, Instance.of(ONE, 80), two);
            assertThat(dns.addresses("orders")).containsExactlyInAnyOrder(ONE, TWO);

            dns.publish(ORDERS, Instance.of(ONE, 80), out);
            assertThat(dns.addresses("orders")).containsExactly(ONE);
            assertThat(dns.answers("orders", Type.SRV)).hasSize(1);
        }
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
    void answersFollowTheTrafficRuleButAreNeverEmptiedByIt() {
        TrafficOperator traffic = dns.core.operators.traffic();

        traffic.putZone(
                new io.registry.server.core.model.naming.Zone("here", List.of("127.0.0.1", ONE + "/32", "10.0.0.3")));
        traffic.putZone(new io.registry.server.core.model.naming.Zone("there", List.of(TWO, "fd00::/8")));
        dns.publish(ORDERS, Instance.of(ONE, 80), Instance.of(TWO, 80), Instance.of("fd00::1", 80));
        traffic.putRule(ORDERS, new TrafficRule(true, 1, 0, 60));

        assertThat(dns.addresses("orders")).containsExactly(ONE);
        assertThat(dns.answers("orders", Type.AAAA)).hasSize(1);

        dns.publish(ORDERS, Instance.of(ONE, 80), Instance.of(TWO, 80), Instance.of("10.0.0.3", 80));
        assertThat(dns.ask("orders", Type.SRV).getSection(Section.ANSWER))
                .extracting(each -> ((SRVRecord) each).getWeight())
                .containsExactly(2_560, 256);
    }

    @Test
    void drainsAndOverridesApplyAtOnce() {
        dns.publish(ORDERS, Instance.of(ONE, 80), Instance.of(TWO, 80));
        DrainOperator.Target host = new DrainOperator.OfAddress(new Drain.Address(TWO, Drain.Address.ALL_PORTS));
        assertThat(dns.addresses("orders")).hasSize(2);

        assertThat(dns.core.operators.drains().start(host, InstanceOverride.NEVER))
                .isCompleted();
        assertThat(dns.addresses("orders")).containsExactly(ONE);

        InstancePatch disabled = new InstancePatch(null, false, null);
        assertThat(dns.core
                        .operators
                        .overrides()
                        .set(ORDERS, OverrideTarget.address(ONE, 80), disabled, InstanceOverride.NEVER))
                .isCompleted();
        assertThat(dns.addresses("orders")).isEmpty();

        assertThat(dns.core.operators.drains().remove(host.id())).isCompleted();
        assertThat(dns.addresses("orders")).containsExactly(TWO);
    }

    @Test
    void belowTheProtectionThresholdTheUnhealthyAreListedToo() {
        dns.publish(ORDERS, Instance.of(ONE, 80), Instance.of(TWO, 80).withHealthy(false));
        assertThat(dns.addresses("orders")).containsExactly(ONE);

        assertThat(dns.core
                        .operators
                        .services()
                        .update(ORDERS, new ServiceMetadata(true, 0.5f, Map.of(), Selector.NONE)))
                .isCompleted();

        assertThat(dns.addresses("orders")).containsExactlyInAnyOrder(ONE, TWO);
    }

    @Test
    void theSickAreAnsweredOnlyIfAllAre() {
        Instance sick = Instance.of(ONE, 80).withSickness("db");
        dns.publish(ORDERS, sick, Instance.of(TWO, 80));
        assertThat(dns.addresses("orders")).containsExactly(TWO);

        dns.publish(ORDERS, sick, Instance.of(TWO, 80).withSickness("db"));
        assertThat(dns.addresses("orders")).containsExactlyInAnyOrder(ONE, TWO);
    }

    @Test
    void instancesThatAreRetainedAfterAMassLossStayListed() {
        List<ClientId> clients = new ArrayList<>();
        for (int i = 1; i <= 20; i++) {
            ClientId client = dns.core.connect("c" + i).client;
            clients.add(client);
            assertThat(dns.core
                            .operators
                            .connections()
                            .register(CoreFixture.CALLER, client, ORDERS, Instance.of("10.0.0." + i, 80)))
                    .isCompleted();
        }

        clients.forEach(dns.core.operators.connections()::timedOut);

        assertThat(dns.addresses("orders")).isNotEmpty().hasSameSizeAs(dns.core.shown(ORDERS));
    }

    @Test
    void srvCarriesPortsScaledWeightsAndTargetsThatResolve() {
        dns.publish(ORDERS, weighted(TWO, 81, 3), weighted(ONE, 8080, 1), weighted("[fd00::1]", 82, 0.0001));

        Message reply = dns.ask("_http._tcp.orders", Type.SRV);

        assertThat(DnsFixture.data(reply, Section.ANSWER))
                .containsExactly(
                        "0 853 8080 0a000001.addr" + DOMAIN,
                        "0 2560 81 0a000002.addr" + DOMAIN,
                        "0 1 82 fd000000000000000000000000000001.addr" + DOMAIN);
        assertThat(DnsFixture.data(reply, Section.ADDITIONAL)).containsExactly(ONE, TWO, "fd00:0:0:0:0:0:0:1");
        for (Record target : reply.getSection(Section.ADDITIONAL)) {
            assertThat(dns.ask(target.getName().toString(), target.getType()).getSection(Section.ANSWER))
                    .containsExactly(target);
        }
    }

    @Test
    void theFirstAddressIsDrawnByTheWeightOfAllItsInstances() {
        dns.publish(ORDERS, weighted(ONE, 80, 1), weighted(TWO, 80, 2), weighted(TWO, 81, 1));

        List<List<String>> lists =
                Stream.generate(() -> dns.addresses("orders")).limit(400).toList();

        assertThat(lists).containsOnly(List.of(ONE, TWO), List.of(TWO, ONE));
        assertThat(Collections.frequency(lists, List.of(ONE, TWO))).isBetween(95, 105);
    }

    @Test
    void hostNamesAreSrvTargetsAndACnameOnlyIfThereIsNoAddress() {
        Instance[] useless = Stream.of("fe80::1%eth0", "a..b", "-a.example", "10.0.0.256", "a".repeat(64))
                .map(ip -> Instance.of(ip, 80))
                .toArray(Instance[]::new);
        dns.publish(ORDERS, useless);
        assertThat(dns.answers("orders", Type.SRV)).isEmpty();
        assertThat(dns.addresses("orders")).isEmpty();

        dns.publish(ORDERS, Instance.of("DB_1.example", 80), Instance.of("db2.example.", 80));
        assertThat(dns.ask("orders", Type.AAAA).getSection(Section.ANSWER))
                .extracting(Record::getType)
                .containsExactly(Type.CNAME);
        assertThat(dns.addresses("orders")).containsAnyOf("db_1.example.", "db2.example.");

        dns.publish(ORDERS, Instance.of("db2.example", 80), Instance.of("::1", 80));
        assertThat(dns.addresses("orders")).isEmpty();
        assertThat(dns.answers("orders", Type.SRV)).hasSize(2).contains("0 1 80 db2.example.");
    }

    @Test
    void aCnameIntoTheDomainBringsTheAddressAlong() {
        dns.publish("db", Instance.of(ONE, 80), Instance.of("fd00::1", 80));
        dns.publish("primary", Instance.of("DB.registry.internal", 80));
        dns.publish(ORDERS, Instance.of("primary" + DOMAIN, 80));

        assertThat(dns.ask("orders", Type.A).getSection(Section.ANSWER))
                .extracting(record -> record.getName() + " " + record.rdataToString())
                .containsExactly(
                        "orders" + DOMAIN + " primary" + DOMAIN,
                        "primary" + DOMAIN + " db" + DOMAIN,
                        "db" + DOMAIN + " " + ONE);
        assertThat(dns.answers("primary", Type.AAAA)).containsExactly("db" + DOMAIN, "fd00:0:0:0:0:0:0:1");
    }

    @Test
    void aChainOfCnamesEndsAtALoopAnUnknownNameOrItsBound() {
        dns.publish(ORDERS, Instance.of("db" + DOMAIN, 80));
        assertThat(dns.addresses("orders")).containsExactly("db" + DOMAIN);

        dns.publish("db", Instance.of("orders" + DOMAIN, 80));
        assertThat(dns.addresses("orders")).containsExactly("db" + DOMAIN, "orders" + DOMAIN);

        for (int i = 0; i < 20; i++) {
            dns.publish("link" + i, Instance.of("link" + (i + 1) + DOMAIN, 80));
        }
        assertThat(dns.addresses("link0")).hasSize(9);
    }

    @Test
    void theAddressesBehindACnameAreCutToTheDatagram() {
        String target = "d".repeat(60);
        dns.publish(target, 100, i -> Instance.of("10.0.1." + i, 80));
        dns.publish(ORDERS, Instance.of(target + DOMAIN, 80));

        Message reply = dns.ask(DnsFixture.query("orders", Type.A), Responder.Transport.UDP);

        assertThat(reply.numBytes()).isBetween(450, 512);
        assertThat(reply.getHeader().getFlag(Flags.TC)).isTrue();
        assertThat(dns.addresses("orders")).hasSize(101);
    }

    @Test
    void aHostNameGivesWayToTheAddressThatEurekaKeepsBesideIt() {
        dns.publish(
                ORDERS, named("3f2a9c1b7d10", "10.0.0.1"), named("web.example", "fd00::2"), named("a..b", "10.0.0.3"));

        assertThat(dns.addresses("orders")).containsExactlyInAnyOrder("10.0.0.1", "10.0.0.3");
        assertThat(dns.answers("orders", Type.AAAA)).containsExactly("fd00:0:0:0:0:0:0:2");
        assertThat(dns.answers("orders", Type.SRV)).hasSize(3).contains("0 1 80 0a000001.addr" + DOMAIN);
        assertThat(DnsFixture.data(dns.ask("orders", Type.SRV), Section.ADDITIONAL))
                .containsExactly("10.0.0.1", "10.0.0.3", "fd00:0:0:0:0:0:0:2");
    }

    @Test
    void eurekasAddressIsIgnoredIfInvalidOrTheInstanceHasAnIp() {
        for (String useless : List.of("", "other.example", "10.0.0.256", "0.0.0.0", "::", "fe80::1%eth0")) {
            dns.publish(ORDERS, named("web.example", useless));
            assertThat(dns.addresses("orders")).as(useless).containsExactly("web.example.");
        }

        dns.publish(ORDERS, named("10.0.0.1", "10.0.0.2"));
        assertThat(dns.addresses("orders")).containsExactly("10.0.0.1");
    }

    @Test
    void eachServingReplicaBehindOneHostNameIsAnswered() {
        registerReplica(ONE, true);
        registerReplica(TWO, true);
        registerReplica("10.0.0.3", true);
        assertThat(dns.addresses("orders")).containsExactlyInAnyOrder(ONE, TWO, "10.0.0.3");

        registerReplica(ONE, false);
        assertThat(dns.addresses("orders")).containsExactlyInAnyOrder(TWO, "10.0.0.3");
        assertThat(dns.answers("orders", Type.SRV)).hasSize(2);

        DrainOperator.Target host = new DrainOperator.OfAddress(new Drain.Address("web", Drain.Address.ALL_PORTS));
        assertThat(dns.core.operators.drains().start(host, InstanceOverride.NEVER))
                .isCompleted();
        assertThat(dns.addresses("orders")).isEmpty();
    }

    @Test
    void aReplicaWhoseLeaseHasExpiredIsAnsweredOnlyBelowTheProtectionThreshold() {
        registerReplica(ONE, true);
        dns.core.time.advance(Duration.ofSeconds(22));
        registerReplica(TWO, true);
        assertThat(dns.addresses("orders")).containsExactly(TWO);

        assertThat(dns.core.operators.services().update(ORDERS, new ServiceMetadata(true, 1, Map.of(), Selector.NONE)))
                .isCompleted();

        assertThat(dns.addresses("orders")).containsExactlyInAnyOrder(ONE, TWO);
    }

    @Test
    void aLaterRegistrationOverNacosKeepsEurekasAddress() {
        registerReplica(ONE, true);

        dns.publish(ORDERS, Instance.of("web", 80));

        assertThat(dns.addresses("orders")).containsExactly(ONE);
    }

    private void registerReplica(String ipAddr, boolean up) {
        Instance replica = Instance.builder("web", 80)
                .id("replica-" + ipAddr)
                .enabled(up)
                .metadata(Map.of("eureka.ipAddr", ipAddr, "eureka.status", up ? "UP" : "DOWN"))
                .build();
        assertThat(dns.core.operators.instances().register(CoreFixture.CALLER, ORDERS, replica))
                .isCompleted();
    }

    private static Instance named(String host, String ipAddr) {
        return Instance.builder(host, 80)
                .metadata(Map.of("eureka.ipAddr", ipAddr))
                .build();
    }

    /** A registered address, the SRV target that it becomes, and the type and data of its address record. */
    private record Host(String ip, String target, int type, String data) {
        static Host random(Random random) {
            int n = 1 + random.nextInt(4);
            return switch (random.nextInt(6)) {
                case 0, 1 -> new Host("10.0.0." + n, "0a00000" + n + ".addr" + DOMAIN, Type.A, "10.0.0." + n);
                case 2 -> new Host("::ffff:10.0.0." + n, "0a00000" + n + ".addr" + DOMAIN, Type.A, "10.0.0." + n);
                case 3 ->
                    new Host(
                            random.nextBoolean() ? "[FD00::" + n + "]" : "fd00::" + n,
                            "fd" + "0".repeat(29) + n + ".addr" + DOMAIN,
                            Type.AAAA,
                            "fd00:0:0:0:0:0:0:" + n);
                case 4 -> new Host("Host" + n, "host" + n + ".", Type.CNAME, "host" + n + ".");
                default -> new Host("fe80::" + n + "%eth0", "", 0, "");
            };
        }
    }

    @Test
    void anyInstancesMapToExactlyThoseThatAClientWouldCall() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            Map<InstanceKey, Instance> instances = new LinkedHashMap<>();
            List<Host> callable = new ArrayList<>();
            Map<String, Double> weights = new HashMap<>();
            for (int i = random.nextInt(12); i >= 0; i--) {
                Host host = Host.random(random);
                Instance instance = Instance.builder(host.ip(), 80 + random.nextInt(2))
                        .weight(List.of(0.0, 0.25, 1.0, 1.0, 10_000.0).get(random.nextInt(5)))
                        .healthy(random.nextInt(5) > 0)
                        .enabled(random.nextInt(5) > 0)
                        .cluster("c" + random.nextInt(2))
                        .build();
                boolean isNew = instances.putIfAbsent(instance.key(), instance) == null;
                if (isNew && instance.healthy() && instance.enabled() && instance.weight() > 0 && host.type() != 0) {
                    callable.add(host);
                    weights.merge(instance.port() + " " + host.target(), instance.weight(), Double::sum);
                }
            }
            List<Instance> list = new ArrayList<>(instances.values());
            dns.publish(ORDERS, list.toArray(Instance[]::new));
            Collections.shuffle(list, random);
            dns.publish("shuffled", list.toArray(Instance[]::new));

            assertAddresses(seed, callable);
            assertSrv(seed, weights);
            assertThat(dns.answers("shuffled", Type.SRV))
                    .as("seed %d", seed)
                    .isEqualTo(dns.answers("orders", Type.SRV));
        }
    }

    private void assertAddresses(int seed, List<Host> callable) {
        boolean onlyNames = !callable.isEmpty() && callable.stream().allMatch(host -> host.type() == Type.CNAME);
        for (int type : List.of(Type.A, Type.AAAA)) {
            List<String> expected = callable.stream()
                    .filter(host -> onlyNames || host.type() == type)
                    .map(Host::data)
                    .distinct()
                    .toList();
            assertThat(dns.answers("orders", type))
                    .as("seed %d", seed)
                    .doesNotHaveDuplicates()
                    .hasSize(onlyNames ? 1 : expected.size())
                    .isSubsetOf(expected);
        }
    }

    private void assertSrv(int seed, Map<String, Double> weights) {
        Map<String, Integer> expected = new HashMap<>();
        weights.forEach((endpoint, weight) -> {
            long scaled = Math.round(weight / Collections.max(weights.values()) * 2_560);
            expected.put(endpoint, Set.copyOf(weights.values()).size() == 1 ? 1 : (int) Math.max(1, scaled));
        });
        Map<String, Integer> sent = dns.ask("orders", Type.SRV).getSection(Section.ANSWER).stream()
                .map(SRVRecord.class::cast)
                .collect(Collectors.toMap(srv -> srv.getPort() + " " + srv.getTarget(), SRVRecord::getWeight));
        assertThat(sent).as("seed %d", seed).isEqualTo(expected);
    }

    private static Instance weighted(String ip, int port, double weight) {
        return Instance.builder(ip, port).weight(weight).build();
    }
}
