package io.registry.server.fuzz;

import static io.registry.server.fuzz.Parser.ofBytes;
import static io.registry.server.fuzz.Parser.ofText;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.api.check.Names;
import io.registry.api.error.RegistryException;
import io.registry.api.text.Hosts;
import io.registry.distro.model.NodeId;
import io.registry.proto.codec.ConfigBodies;
import io.registry.proto.codec.InstanceText;
import io.registry.proto.codec.KnownHosts;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.PayloadDecoder;
import io.registry.proto.codec.ServerDecoder;
import io.registry.proto.codec.UnknownTypeException;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.MalformedEnvelopeException;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.HostList;
import io.registry.server.archive.ArchiveMetadata;
import io.registry.server.auth.Glob;
import io.registry.server.auth.Secrets;
import io.registry.server.auth.Tokens;
import io.registry.server.cli.dump.Dump;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.client.InstanceInterner;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.GrayRules;
import io.registry.server.core.member.MemberAddress;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.CommandCodec;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.StateCodec;
import io.registry.server.core.push.FuzzyPattern;
import io.registry.server.fuzz.Parser.Hidden;
import io.registry.server.health.CheckHeaders;
import io.registry.server.http.MetadataText;
import io.registry.server.http.MultipartForm;
import io.registry.server.http.Params;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.SearchTerms;
import io.registry.server.http.ServiceNames;
import io.registry.server.net.ip.IpAddresses;
import io.registry.server.net.ip.IpNetworks;
import io.registry.server.peer.RandomMessages;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.syntax.Syntax;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * The parsers that this project has written, in the groups that {@link JazzerRun} fuzzes together.
 *
 * <p>Add each new parser here. Turn each finding in {@code registry-server/target/fuzz} into a plain test, and commit
 * no corpus.
 */
@NullMarked
enum FuzzTarget {
    GRPC_REQUESTS,
    GRPC_RESPONSES,
    HTTP,
    NAMING_VALUES,
    CONFIG_VALUES,
    ARCHIVES,
    DUMPS,
    SYNTAX,
    EUREKA,
    DATAGRAMS,
    ACCESS,
    ADDRESSES,
    MEMBERS,
    STORAGE;

    private static final List<Class<?>> NONE = List.of();
    private static final List<Class<?>> BAD_REQUEST = List.of(RegistryException.class, RejectedRequest.class);
    private static final List<Class<?>> BAD_ARGUMENT = List.of(IllegalArgumentException.class);
    private static final List<Class<?>> BAD_BYTES = List.of(DecodeException.class, IOException.class);
    private static final List<Class<?>> BAD_MESSAGE =
            List.of(MalformedEnvelopeException.class, MalformedBodyException.class, UnknownTypeException.class);

    private static final String INSTANCE =
            "{\"ip\":\"127.0.0.1\",\"port\":80,\"cluster\":\"a\",\"weight\":1.5,\"ephemeral\":true,\"metadata\":{\"k\":\"v\"}}";

    List<Parser> parsers() throws Exception {
        return switch (this) {
            case GRPC_REQUESTS -> grpcRequests();
            case GRPC_RESPONSES -> grpcResponses();
            case HTTP -> http();
            case NAMING_VALUES -> namingValues();
            case CONFIG_VALUES -> configValues();
            case ARCHIVES -> archives();
            case DUMPS -> dumps();
            case SYNTAX -> syntax();
            case EUREKA -> eureka();
            case DATAGRAMS -> datagrams();
            case ACCESS -> access();
            case ADDRESSES -> addresses();
            case MEMBERS -> members();
            case STORAGE -> storage();
        };
    }

    private static List<Parser> grpcRequests() throws IOException {
        return List.of(
                new Parser("envelope", BAD_MESSAGE, List.of(envelope("HealthCheckRequest {}")), Envelope::decode),
                message("naming request", PayloadDecoder::decode),
                message("configuration request", ConfigBodies::decode),
                message("acknowledgement", PayloadDecoder::decodeAck));
    }

    private static List<Parser> grpcResponses() throws IOException {
        List<byte[]> lists = Seeds.of("{\"name\":\"g@@s\",\"groupName\":\"g\",\"hosts\":[" + INSTANCE + ","
                + INSTANCE.replace("80", "81") + "]}");
        return List.of(
                message("push", message -> ServerDecoder.push(message, KnownHosts.none())),
                message("service", message -> ServerDecoder.service(message, KnownHosts.none())),
                message("text", ServerDecoder::config),
                message("stale entries", ServerDecoder::staleConfigs),
                new Parser("list after another", BAD_MESSAGE, lists, bytes -> {
                    HostList known = ServerDecoder.httpService(lists.get(0), KnownHosts.none())
                            .hosts();
                    ServerDecoder.httpService(bytes, (group, name) -> known);
                }),
                new Parser(
                        "names", BAD_MESSAGE, Seeds.of("{\"count\":1,\"doms\":[\"s\"]}"), ServerDecoder::httpServices),
                new Parser("instance", BAD_MESSAGE, Seeds.of(INSTANCE), bytes -> InstanceText.read(bytes, "g@@s")));
    }

    /** The fuzzer changes type and body, and need not keep the lengths of an envelope right. */
    private static Parser message(String name, ThrowingConsumer<Envelope> reader) throws IOException {
        return ofText(name, BAD_MESSAGE, text -> reader.accept(Envelope.decode(envelope(text))), Seeds.grpcMessages());
    }

    private static byte[] envelope(String text) {
        return OutboundEnvelope.request(
                        first(text), Map.of("app", "a"), "127.0.0.1", rest(text).getBytes(UTF_8))
                .toBytes();
    }

    private static List<Parser> http() {
        Hidden path = Hidden.named("server.http.servlet.RequestPath#below");
        String parts = "--b\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n1\r\n"
                + "--b\r\nContent-Disposition: form-data; name=file\r\n\r\n2\r\n--b--";
        return List.of(
                new Parser("form", BAD_REQUEST, Seeds.of("a=1&b=%C3%A4+c&d"), bytes -> Params.parse(null, bytes)),
                new Parser("multipart form", BAD_REQUEST, Seeds.of(parts), bytes -> {
                    MultipartForm form = Objects.requireNonNull(MultipartForm.read("boundary=b", bytes));
                    form.after(Params.parse(null, new byte[0]));
                    form.file();
                }),
                ofText("path", NONE, text -> path.call("/nacos" + text, "/nacos".length()), "/v1/ns/a%20b/"),
                ofText("server.http.Params#decodeSegment", BAD_REQUEST, "a%20b+c"),
                ofText("search", BAD_REQUEST, SearchTerms.PARAM::valueOf, "two words"));
    }

    private static List<Parser> namingValues() {
        Hidden selector = Hidden.named("server.api.naming.Selectors#parse");
        Hidden labels = Hidden.named("server.api.naming.Selectors#body");
        Hidden switches = Hidden.named("server.api.admin.SwitchValidator#check");
        Hidden headers = Hidden.named("server.health.CheckHeaders#read");
        return List.of(
                ofText("metadata", BAD_REQUEST, MetadataText::parse, "a=1,b=2", "{\"a\":1,\"b\":null}"),
                ofText("server.api.naming.BeatText#parse", BAD_REQUEST, INSTANCE),
                ofText("server.api.naming.MetadataBatch#parse", BAD_REQUEST, "[" + INSTANCE + "]"),
                ofText(
                        "server.api.naming.Checkers#parse",
                        BAD_REQUEST,
                        "{\"type\":\"HTTP\",\"path\":\"/\",\"headers\":\"a:b\",\"expectedResponseCode\":200}"),
                ofText(
                        "selector",
                        BAD_REQUEST,
                        text -> labels.call(selector.call(text)),
                        "{\"type\":\"label\",\"expression\":\"CONSUMER.label.a = PROVIDER.label.a\"}"),
                ofText(
                        "switch",
                        BAD_REQUEST,
                        text -> switches.call(first(text), rest(text)),
                        "pushVersion java:1.2.3",
                        "limitedUrlMap /a:404,/b:503",
                        "tcpHealthParams {\"max\":4000,\"factor\":0.5}"),
                ofText(
                        "headers of a check",
                        NONE,
                        text -> headers.callOn(CheckHeaders.DEFAULT, text),
                        "x-a:1|accept:b"),
                ofText(
                        "grouped name",
                        BAD_REQUEST,
                        text -> Names.checkService(ServiceNames.grouped("n", text)),
                        "g@@s"));
    }

    private static List<Parser> configValues() {
        return List.of(
                ofText(
                        "server.api.config.listeners.ConfigPolls#watched",
                        BAD_REQUEST,
                        "d\2g\2\1d\2g\2md5\2n\1",
                        "d%02g%02%01"),
                ofText("tags", BAD_REQUEST, ConfigOperator::tags, "a, b,,c"),
                ofText("pattern", BAD_REQUEST, FuzzyPattern::parse, "n>>g*>>*s"),
                ofText(
                        "addresses",
                        BAD_REQUEST,
                        text -> GrayRules.of("r", GrayRule.Kind.ADDRESSES, text),
                        "127.0.0.0/8,::1"),
                ofText(
                        "labels",
                        BAD_REQUEST,
                        text -> GrayRules.of(first(text), GrayRule.Kind.LABELS, rest(text)),
                        "r a=1,2&&b=3",
                        "tag_t Vipserver-Tag=t"),
                ofText(
                        "beta or tag",
                        BAD_REQUEST,
                        text -> GrayRules.ofNacos(first(text), rest(text)),
                        "::1,localhost",
                        " t"));
    }

    private static List<Parser> archives() throws IOException {
        Hidden archive = Hidden.named("server.api.config.archives.ConfigArchive#read");
        BiConsumer<Object, Object> anyEntry = (key, draft) -> {};
        List<byte[]> zips = List.of(
                Seeds.resource("config/export-2.5.1.zip"),
                Seeds.resource("config/streamed.zip"),
                Seeds.resource("config/zip64.zip"));
        return List.of(
                new Parser("zip", BAD_REQUEST, zips, bytes -> archive.call(bytes, "n", anyEntry, true)),
                ofText(
                        "items",
                        BAD_REQUEST,
                        text -> ArchiveMetadata.items(text, count -> {}),
                        "metadata:\n- dataId: d\n  group: \"g\\U00000041\"\n  desc: ~\n"),
                ofText(
                        "applications",
                        BAD_REQUEST,
                        text -> ArchiveMetadata.applications(text, count -> {}),
                        "g.d~yml.app=a\r\n"));
    }

    private static List<Parser> dumps() throws IOException {
        List<byte[]> seeds = List.of(Seeds.resource("config/dump.sql"), """
                SET sql_mode=''; TRUNCATE a.`config_info`; BEGIN;
                REPLACE config_info (id, data_id, content) VALUE (1, X'61', _utf8mb4'b'), (2, 0x62, DEFAULT);
                UPDATE config_info SET content = REPLACE(content, 'b', 'bb'), md5 = '' WHERE id = 1 AND data_id = 'a';
                DELIMITER $$
                COMMIT$$""".getBytes(UTF_8));
        return List.of(new Parser(
                "dump", List.of(CommandFailure.class), seeds, bytes -> Dump.read(new ByteArrayInputStream(bytes))));
    }

    private static List<Parser> syntax() {
        return List.of(
                syntax(
                        Syntax.YAML,
                        "a: &x {b: [1, 2.5, 2001-01-01]}\nc:\n  <<: *x\n---\n- !!str \"\\u0041\"\n- |\n  t\n"),
                syntax(Syntax.JSON, "[" + INSTANCE + "]"),
                syntax(Syntax.PROPERTIES, "# c\na=\\u0041\\\n  b\n"),
                syntax(
                        Syntax.XML,
                        "<?xml version=\"1.0\"?><!DOCTYPE a [<!ENTITY e \"v\">]><a b=\"c\">&e;<![CDATA[d]]></a>"));
    }

    private static Parser syntax(Syntax syntax, String seed) {
        return ofText(syntax.type(), NONE, text -> syntax.check(text, () -> 0), seed);
    }

    private static List<Parser> eureka() throws ReflectiveOperationException {
        Hidden xml = Hidden.named("server.eureka.XmlReader#toJson");
        Hidden json = Hidden.named("server.http.JsonBody#readLeniently");
        Hidden instance = Hidden.named("server.eureka.EurekaBodies$InstanceBody#instance");
        Hidden registration = Hidden.named("server.eureka.Registration#of");
        Object scope = Parser.create("server.eureka.Scope", "n", "g");
        Class<?> body = instance.method().getDeclaringClass();
        ThrowingConsumer<byte[]> register =
                bytes -> registration.call(scope, "A", instance.callOn(json.call(bytes, body)));
        UnaryOperator<byte[]> toJson = bytes -> (byte[]) Objects.requireNonNull(xml.call(bytes));
        List<byte[]> seeds = Seeds.of("""
                <?xml version="1.0" encoding="UTF-8"?><instance><app>A</app><hostName>localhost</hostName>
                <port enabled="true">80</port><securePort enabled="false">443</securePort><status>UP</status>
                <vipAddress>a,b</vipAddress><metadata><k__a_.0041>v</k__a_.0041></metadata>
                <dataCenterInfo><name>Amazon</name><metadata><instance-id>i</instance-id></metadata></dataCenterInfo>
                <leaseInfo><durationInSecs>9</durationInSecs></leaseInfo><lastDirtyTimestamp>1</lastDirtyTimestamp></instance>""");
        return List.of(
                new Parser("XML", BAD_REQUEST, seeds, bytes -> register.accept(toJson.apply(bytes))),
                new Parser("JSON", BAD_REQUEST, seeds.stream().map(toJson).toList(), register));
    }

    private static List<Parser> datagrams() {
        Hidden acknowledgement = Hidden.named("server.udp.UdpAcknowledgement#reference");
        return List.of(
                ofBytes(
                        "server.dns.Query#parse",
                        NONE,
                        Seeds.hex("000101000001000000000001016100000100010000290200000000000000")),
                new Parser(
                        "acknowledgement",
                        NONE,
                        Seeds.of("{\"type\":\"push-ack\",\"lastRefTime\":\"1\"}"),
                        bytes -> acknowledgement.call(ByteBuffer.wrap(bytes))));
    }

    private static List<Parser> access() {
        Hidden basic = Hidden.named("server.http.BasicLogin#read");
        Hidden permission = Hidden.named("server.auth.PermissionPattern#of");
        PersistentStore store = new PersistentStore();
        store.apply(new AccountCommand.FoundAccess("nacos", "a hash", new Secrets().signingKey(1)));
        Tokens tokens = new Tokens(store, List.of(), Duration.ofHours(1), () -> 1);
        String token =
                tokens.issue(Objects.requireNonNull(store.state().accounts().user("nacos")));
        return List.of(
                ofText("basic login", NONE, text -> basic.call(text, "127.0.0.1"), "Basic YTpi"),
                ofText("token", NONE, tokens::check, token),
                ofText(
                        "permission",
                        BAD_REQUEST,
                        text -> permission.call(first(text), rest(text)),
                        "n:g:naming/s* r,operate"),
                ofText("glob", NONE, text -> Glob.fits(first(text), rest(text)), "a*bb*c abbbc"));
    }

    private static List<Parser> addresses() {
        return List.of(
                ofText("server", NONE, text -> Hosts.read(text, 1), "localhost:80", "[::1]:80", "127.0.0.1"),
                ofText("member", BAD_ARGUMENT, MemberAddress::read, "localhost:80", "[::1]:80"),
                ofText(
                        "client.server.ServerAddress#parse",
                        List.of(IllegalArgumentException.class, RegistryException.class),
                        "http://localhost:80"),
                ofText("instance", BAD_REQUEST, Names::checkAddress, "[::1%lo]", "localhost"),
                ofText(
                        "forwarded",
                        NONE,
                        text -> IpAddresses.literal(IpAddresses.withoutPort(text)),
                        "[::1%1]:80",
                        "127.0.0.1:80"),
                ofText("network", NONE, IpNetworks::isNetwork, "127.0.0.0/8", "::ffff:127.0.0.1/32"));
    }

    private static List<Parser> members() throws IOException, ReflectiveOperationException {
        NodeId sender = new NodeId("node");
        Object codec = Parser.create("server.peer.DistroCodec", sender, 1L, new InstanceInterner());
        Hidden encode = Hidden.named("server.peer.DistroCodec#encode");
        Hidden decode = Hidden.named("server.peer.DistroCodec#decode");
        RandomMessages random = new RandomMessages(1, sender, 1);
        List<byte[]> messages = IntStream.range(0, 4 * RandomMessages.KINDS)
                .mapToObj(i -> (byte[]) encode.callOn(codec, 0, random.next(i % RandomMessages.KINDS), 0))
                .toList();
        return List.of(
                new Parser(
                        "replication",
                        List.of(Parser.type("server.peer.MalformedMessageException")),
                        messages,
                        bytes -> decode.callOn(codec, bytes, 0, bytes.length)),
                ofBytes(
                        "server.peer.http.FrameQueue#read",
                        List.of(Parser.type("server.peer.http.FrameQueue$MalformedBodyException")),
                        Seeds.hex("000000010700000000")),
                ofBytes("server.peer.StreamCodecs#hello", BAD_BYTES, Seeds.betweenMembers("frame")),
                ofBytes("server.core.member.PeerCommandCodec#command", BAD_BYTES, Seeds.betweenMembers("command")),
                new Parser("hello of Raft", BAD_BYTES, Seeds.golden("raft.hello"), RaftPortMessages::hello),
                new Parser("proposals", BAD_BYTES, Seeds.golden("raft.entries"), RaftPortMessages::entries),
                new Parser("outcomes", BAD_BYTES, Seeds.golden("raft.outcomes"), RaftPortMessages::outcomes));
    }

    private static List<Parser> storage() throws IOException {
        Hidden clients = Hidden.named("server.storage.SnapshotCodec#decode");
        Hidden length = Hidden.named("server.audit.AuditEntryCodec#length");
        return List.of(
                new Parser(
                        "command",
                        BAD_BYTES,
                        Seeds.golden("command."),
                        bytes -> CommandCodec.decode(ByteBuffer.wrap(bytes))),
                new Parser(
                        "state",
                        BAD_BYTES,
                        Seeds.golden("snapshot."),
                        bytes -> StateCodec.read(new ByteArrayInputStream(bytes))),
                // A start sets this file aside after any exception, so only an error or a hang is a finding.
                new Parser(
                        "clients",
                        List.of(Exception.class),
                        Seeds.golden("snapshot."),
                        bytes -> clients.call(withChecksum(bytes))),
                new Parser(
                        "audit frame",
                        NONE,
                        Seeds.golden("audit."),
                        bytes -> length.call(ByteBuffer.wrap(bytes), 0, bytes.length)));
    }

    private static byte[] withChecksum(byte[] content) {
        CRC32C sum = new CRC32C();
        sum.update(content);
        return ByteBuffer.allocate(content.length + Long.BYTES)
                .put(content)
                .putLong(sum.getValue())
                .array();
    }

    /** A parser with two arguments gets the text before the first space, and the {@link #rest}. */
    private static String first(String text) {
        return text.split(" ", 2)[0];
    }

    private static String rest(String text) {
        return text.substring(text.indexOf(' ') + 1);
    }
}
