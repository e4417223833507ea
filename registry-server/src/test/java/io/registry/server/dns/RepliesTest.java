package io.registry.server.dns;

import static io.registry.server.dns.DnsFixture.LOOPBACK;
import static io.registry.server.dns.DnsFixture.data;
import static io.registry.server.dns.DnsFixture.query;
import static io.registry.server.dns.DnsFixture.withEdns;
import static io.registry.server.dns.Responder.Transport.TCP;
import static io.registry.server.dns.Responder.Transport.UDP;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.server.core.command.Readiness;
import io.registry.server.net.ip.IpAddresses;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Flags;
import org.xbill.DNS.GenericEDNSOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Headers, errors and sizes of replies. */
class RepliesTest {

    private final DnsFixture dns = new DnsFixture();

    @BeforeEach
    void publish() {
        dns.publish("orders", Instance.of("10.0.0.1", 80));
    }

    @Test
    void anAnswerRepeatsIdRdAndTheQuestionInItsCaseAndCompressesOnlyOwners() {
        String question = "066f52644572530872654769737472790869" + "6e7465726e614c00" + "00210001";
        String target = "083061303030303031" + "0461646472";

        byte[] reply = respond(HexFormat.of().parseHex("beef01000001000000000000" + question));

        assertThat(HexFormat.of().formatHex(reply))
                .isEqualTo("beef85000001000100000001" + question
                        + "c00c00210001000000050027" + "000000010050" + target
                        + "08726567697374727908696e7465726e616c00"
                        + target + "c013" + "000100010000000500040a000001");
        assertThat(dns.counted("SRV", "answer")).isOne();
    }

    @Test
    void ednsIsAnsweredWithoutItsOptions() {
        Message query = query("orders", Type.A);
        query.getHeader().unsetFlag(Flags.RD);
        query.addRecord(
                new OPTRecord(4096, 0, 0, 0xffff, new GenericEDNSOption(65_001, new byte[9])), Section.ADDITIONAL);

        Message reply = dns.ask(query, UDP);

        assertThat(reply.getHeader().printFlags().strip()).isEqualTo("qr aa");
        assertThat(reply.getOPT().toWire(Section.ADDITIONAL))
                .isEqualTo(new OPTRecord(1232, 0, 0, ExtendedFlags.DO).toWire(Section.ADDITIONAL));
    }

    @Test
    void fragmentsAndResponsesGetNoReply() {
        Message response = query("orders", Type.A);
        response.getHeader().setFlag(Flags.QR);

        for (byte[] bytes : List.of(new byte[0], new byte[11], response.toWire())) {
            assertThat(dns.server.responder().respond(bytes, LOOPBACK, UDP)).isNull();
        }
        assertThat(dns.counted("other", "dropped")).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({
        "no question,             0000 0000000000000000",
        "two questions,           0000 0002000000000000 0000010001 0000010001",
        "a missing question,      0000 0001000000000000",
        "the same with TC,        0200 0001000000000000",
        "a cut name,              0000 0001000000000000 056f72",
        "a compression loop,      0000 0001000000000000 0161c00c00010001",
        "a name in the header,    0000 0001000000000000 c00500010001",
        "trailing bytes,          0000 0001000000000000 0000010001 00",
        "65535 additional,        0000 000100000000ffff 0000010001",
        "two OPT records,         0000 0001000000000002 0000010001 0000290200000000000000 0000290200000000000000"
    })
    void malformedQueriesGetFormerr(String what, String hex) {
        byte[] reply = respond(HexFormat.of().parseHex("beef" + hex.replace(" ", "")));

        assertThat(HexFormat.of().formatHex(reply)).as(what).isEqualTo("beef80010000000000000000");
    }

    @Test
    void otherOpcodesGetNotimp() {
        for (int opcode : List.of(Opcode.IQUERY, Opcode.STATUS, Opcode.NOTIFY, Opcode.UPDATE)) {
            Message query = query("orders", Type.SOA);
            query.getHeader().setOpcode(opcode);

            assertThat(error(query, Rcode.NOTIMP).getHeader().getOpcode()).isEqualTo(opcode);
        }
    }

    @Test
    void aLaterVersionOfEdnsGetsBadvers() {
        Message query = query("orders", Type.A);
        query.addRecord(new OPTRecord(1232, 0, 1), Section.ADDITIONAL);

        assertThat(error(query, Rcode.BADVERS).getOPT().getVersion()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "example., A, IN",
        "., NS, IN",
        "internal., SOA, IN",
        "orders.myregistry.internal., A, IN",
        "orders\\.registry.internal., A, IN",
        "orders.registry.internal., A, CH",
        "registry.internal., AXFR, IN",
        "registry.internal., IXFR, IN"
    })
    void otherDomainsClassesAndTransfersAreRefused(String name, String type, String dclass) {
        Record question = Record.newRecord(Name.fromConstantString(name), Type.value(type), DClass.value(dclass));

        error(withEdns(Message.newQuery(question), 1232), Rcode.REFUSED);
    }

    @Test
    void otherNetworksAreRefused() {
        for (Responder.Transport transport : Responder.Transport.values()) {
            byte[] query = query("orders", Type.A).toWire();

            byte[] reply = dns.server
                    .responder()
                    .respond(query, Objects.requireNonNull(IpAddresses.literal("127.0.0.2")), transport);

            assertThat(reply).hasSameSizeAs(query);
            assertThat(DnsFixture.parse(Objects.requireNonNull(reply)).getRcode())
                    .isEqualTo(Rcode.REFUSED);
        }
        assertThat(dns.counted("A", "refused")).isEqualTo(2);
    }

    @Test
    void aMemberThatIsNotReadyIsSilent() {
        for (Readiness.Phase phase :
                List.of(Readiness.Phase.STARTING, Readiness.Phase.OUTSIDE, Readiness.Phase.STOPPING)) {
            dns.core.readiness.enter(phase);

            for (Message query : List.of(query("orders", Type.A), query("unknown", Type.A), query(".", Type.NS))) {
                assertThat(dns.server.responder().respond(query.toWire(), LOOPBACK, UDP))
                        .isNull();
            }
        }
        assertThat(dns.counted("A", "dropped")).isEqualTo(6);
    }

    @Test
    void anExceptionGetsServfail() {
        dns.clockFails = true;

        error(query("unknown", Type.A), Rcode.SERVFAIL);

        assertThat(dns.counted("A", "servfail")).isOne();
        assertThat(dns.counted("A", "nxdomain")).isZero();
    }

    @ParameterizedTest
    @CsvSource({"A, 0, 29, 512", "A, 100, 28, 512", "A, 800, 46, 800", "A, 4096, 73, 1232", "SRV, 1232, 23, 1232"})
    void aLongAnswerKeepsWhatFitsOverUdpAndIsCompleteOverTcp(String type, int offered, int records, int bytes) {
        dns.publish("many", 120, i -> Instance.of("10.0.0." + i, 80));
        Message query = query("many", Type.value(type));
        if (offered > 0) {
            withEdns(query, offered);
        }

        Message cut = dns.ask(query, UDP);
        Message whole = dns.ask(query, TCP);

        assertThat(cut.getHeader().getFlag(Flags.TC)).isTrue();
        assertThat(data(cut, Section.ANSWER)).hasSize(records).doesNotHaveDuplicates();
        assertThat(cut.numBytes()).isLessThanOrEqualTo(bytes);
        assertThat(cut.getOPT() != null).isEqualTo(offered > 0);
        assertThat(whole.getHeader().getFlag(Flags.TC)).isFalse();
        assertThat(data(whole, Section.ANSWER)).hasSize(120).doesNotHaveDuplicates();
        assertThat(dns.meters.get("registry.dns.truncated").functionCounter().count())
                .isOne();
    }

    @Test
    void theFirstAddressVariesAndSrvDoesNot() {
        dns.publish("many", 120, i -> Instance.of("10.0.0." + i, 80));

        assertThat(Stream.generate(() -> dns.addresses("many").get(0)).limit(10))
                .doesNotHaveDuplicates();
        assertThat(Stream.generate(() -> dns.answers("many", Type.SRV))
                        .limit(10)
                        .distinct())
                .hasSize(1);
    }

    @Test
    void missingAdditionalRecordsDoNotSetTc() {
        dns.publish("some", 8, i -> Instance.of("10.0.0." + i, 80));

        Message reply = dns.ask(query("some", Type.SRV), UDP);

        assertThat(reply.getHeader().getFlag(Flags.TC)).isFalse();
        assertThat(reply.getSection(Section.ANSWER)).hasSize(8);
        assertThat(reply.getSection(Section.ADDITIONAL)).hasSize(2);
    }

    @Test
    void beyondTheLongestMessageTcpIsCutWithoutTc() {
        dns.publish("hosts", 500, DnsFixture::longHost);
        dns.publish("addresses", 490, i -> Instance.of("fd00::" + i, 80));

        Message hosts = dns.ask("hosts", Type.SRV);
        Message addresses = dns.ask("addresses", Type.SRV);

        assertThat(hosts.getHeader().getFlag(Flags.TC)).isFalse();
        assertThat(hosts.getSection(Section.ANSWER)).hasSize(454);
        assertThat(addresses.numBytes()).isBetween(65_400, 65_535);
        assertThat(addresses.getSection(Section.ANSWER)).hasSize(490);
    }

    @Test
    void anyBytesGetAValidReplyWithinTheLimitsOrNone() {
        dns.publish("many", 120, i -> Instance.of(i % 2 == 0 ? "10.0.0." + i : "fd00::" + i, 80));
        List<byte[]> valid = Stream.of(
                        query("many", Type.AAAA),
                        query("_a._tcp.default.many.default-group.public", Type.SRV),
                        withEdns(query("many", Type.SRV), 4096),
                        withEdns(query("0a000001.addr", Type.ANY), 512),
                        query(("a".repeat(58) + ".").repeat(4) + "registry.internal.", Type.A))
                .map(query -> {
                    query.getHeader().setID(1);
                    return query.toWire();
                })
                .toList();
        for (int seed = 0; seed < 5_000; seed++) {
            byte[] query = mutated(valid, new Random(seed));

            byte[] bytes = dns.server.responder().respond(query, LOOPBACK, UDP);

            if (bytes != null) {
                Message reply = DnsFixture.parse(bytes);
                int limit = !reply.getHeader().getFlag(Flags.AA) ? query.length : reply.getOPT() == null ? 512 : 1232;
                assertThat(bytes.length)
                        .as("seed %d", seed)
                        .isEqualTo(reply.numBytes())
                        .isLessThanOrEqualTo(limit);
                assertThat(reply.getRcode()).as("seed %d", seed).isNotEqualTo(Rcode.SERVFAIL);
            }
        }
    }

    private static byte[] mutated(List<byte[]> valid, Random random) {
        byte[] bytes = valid.get(random.nextInt(valid.size())).clone();
        switch (random.nextInt(8)) {
            case 0 -> random.nextBytes(bytes);
            case 1 -> bytes = Arrays.copyOf(bytes, 1 + random.nextInt(2 * bytes.length));
            case 2 -> {
                // A further record of a random type, with random data.
                byte[] data = new byte[random.nextInt(24)];
                random.nextBytes(data);
                bytes[11]++;
                bytes = ByteBuffer.allocate(bytes.length + 11 + data.length)
                        .put(bytes)
                        .put((byte) 0)
                        .putChar((char) random.nextInt(260))
                        .putChar((char) DClass.IN)
                        .putInt(0)
                        .putChar((char) data.length)
                        .put(data)
                        .array();
            }
            default -> bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
        }
        return bytes;
    }

    private byte[] respond(byte[] query) {
        return Objects.requireNonNull(dns.server.responder().respond(query, LOOPBACK, UDP));
    }

    private Message error(Message query, int rcode) {
        Message reply = dns.ask(query, UDP);
        assertThat(reply.getRcode()).isEqualTo(rcode);
        assertThat(reply.getHeader().getID()).isEqualTo(query.getHeader().getID());
        assertThat(reply.getHeader().printFlags().strip()).isEqualTo("qr rd");
        assertThat(reply.getQuestion()).isEqualTo(query.getQuestion());
        assertThat(reply.numBytes()).isLessThanOrEqualTo(query.toWire().length);
        return reply;
    }
}
