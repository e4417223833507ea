package io.registry.server.settings;

import io.registry.api.text.Hosts;
import io.registry.api.text.TypedText;
import io.registry.distro.model.NodeId;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.HostPort;
import io.registry.server.core.member.ListedMembers;
import io.registry.server.core.member.MemberAddress;
import io.registry.server.core.member.MemberFile;
import io.registry.server.core.member.MemberLookup;
import io.registry.server.core.member.MemberNames;
import io.registry.server.net.PeerSecret;
import io.registry.server.net.SocketTls;
import io.registry.server.raft.GroupConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the cluster.
 *
 * @param lookup null for a standalone node
 * @param advertise the HTTP address at which other members reach this node, {@code host:port}
 * @param secret empty for a standalone node
 * @param secondSecret see {@link PeerSecret#second}
 * @param statefulSet see {@link GroupConfig}
 */
public record ClusterSettings(
        String name,
        @Nullable MemberLookup lookup,
        String advertise,
        String secret,
        String secondSecret,
        boolean statefulSet) {

    static final int SECRET_LENGTH_MIN = 16;
    private static final int MEMBERS_MAX = 9;
    static final String MEMBERS = "registry.cluster.members";
    static final String FILE = "registry.cluster.file";
    static final String DNS = "registry.cluster.dns";
    static final String EXPECT = "registry.cluster.expect";
    static final String ADVERTISE = "registry.cluster.advertise";
    static final String SECRET = "registry.cluster.secret";
    private static final String SECOND_SECRET = "registry.cluster.second-secret";
    private static final String STATEFUL_SET = "registry.cluster.stateful-set";

    /** Rolling restarts cannot change it, since neither setting accepts the old secret. */
    static final String CHANGE_SECRET =
            "If a cluster runs with it, stop all members, and start them with the new secret.";

    static ClusterSettings read(Settings settings, InetAddress address, int port, Path dataDir) {
        String name = settings.literal("registry.cluster.name", "registry");
        String members = TypedText.plain(settings.text(MEMBERS, ""));
        String file = Objects.toString(settings.optionalPath(FILE, "a file"), "");
        String dns = TypedText.plain(settings.text(DNS, ""));
        int expect = settings.integer(EXPECT, 0, 0, MEMBERS_MAX);
        boolean statefulSet = settings.bool(STATEFUL_SET, false);
        String advertise = TypedText.plain(settings.text(ADVERTISE, ""));
        String secret = settings.literal(SECRET, "");
        String secondSecret = settings.literal(SECOND_SECRET, "");
        settings.refuseKnown(SECRET, CHANGE_SECRET);
        settings.refuseKnown(SECOND_SECRET, "Remove it, once every member runs with the new " + SECRET + ".");
        if (name.isBlank()) {
            throw settings.refusal("registry.cluster.name", name, "a name");
        }
        oneOf(settings, members, file, dns);
        if (expect != 0 && dns.isEmpty()) {
            throw settings.refusal(EXPECT, expect, "not set without " + DNS);
        }
        if (statefulSet && !MemberNames.isService(dns) && !dns.startsWith("*.")) {
            throw settings.refusal(STATEFUL_SET, true, "only with a " + DNS + " that gives the names of pods");
        }
        String own = advertise.isEmpty() ? hostOf(address) + ":" + port : address(settings, ADVERTISE, advertise);
        Path standard = dataDir.resolve("cluster.conf");
        MemberLookup lookup;
        if (!members.isEmpty()) {
            lookup = listed(settings, members, own);
        } else if (!dns.isEmpty()) {
            lookup = names(settings, dns, expect, own, address.isAnyLocalAddress() && advertise.isEmpty());
        } else if (!file.isEmpty() || Files.exists(standard)) {
            lookup = filed(settings, file.isEmpty() ? standard.toString() : file, own, port);
        } else {
            return new ClusterSettings(name, null, own, secret, secondSecret, false);
        }
        if (secret.length() < SECRET_LENGTH_MIN) {
            throw settings.refusal(
                    SECRET,
                    secret.isEmpty() ? "not set" : "***",
                    "at least " + SECRET_LENGTH_MIN + " characters, the same on every member");
        }
        if (!secondSecret.isEmpty() && secondSecret.length() < SECRET_LENGTH_MIN) {
            throw settings.refusal(SECOND_SECRET, "***", "at least " + SECRET_LENGTH_MIN + " characters");
        }
        return new ClusterSettings(name, lookup, own, secret, secondSecret, statefulSet);
    }

    private static void oneOf(Settings settings, String members, String file, String dns) {
        if (!members.isEmpty() && !file.isEmpty()) {
            throw settings.refusal(FILE, file, "not set together with " + MEMBERS);
        }
        if (!dns.isEmpty() && !(members.isEmpty() && file.isEmpty())) {
            throw settings.refusal(DNS, dns, "not set together with " + (members.isEmpty() ? FILE : MEMBERS));
        }
    }

    /** Returns the address as the host of a URL. */
    public static String hostOf(InetAddress address) {
        return Hosts.bracketed(address.getHostAddress());
    }

    private static String address(Settings settings, String setting, String text) {
        try {
            return MemberAddress.read(text);
        } catch (IllegalArgumentException e) {
            throw settings.refusal(setting, text, "host:port");
        }
    }

    private static MemberLookup listed(Settings settings, String list, String own) {
        List<String> members = new ArrayList<>();
        for (String part : list.split(",", -1)) {
            try {
                members.add(MemberAddress.read(TypedText.strip(part)));
            } catch (IllegalArgumentException e) {
                throw settings.refusal(MEMBERS, list, "host:port,host:port,... without gaps");
            }
        }
        if (members.size() < 2
                || members.size() > MEMBERS_MAX
                || new HashSet<>(MemberAddress.canonical(members)).size() < members.size()) {
            throw settings.refusal(MEMBERS, list, "2.." + MEMBERS_MAX + " different addresses");
        }
        checkOwn(settings, own, members, MEMBERS);
        return new ListedMembers(members);
    }

    private static MemberLookup filed(Settings settings, String file, String own, int port) {
        try {
            // In a file of Nacos, a host without a port has that of the server.
            MemberFile lookup = new MemberFile(
                    Path.of(file), settings.translated().containsKey(FILE) ? port : RegistryProperties.PORT);
            checkOwn(settings, own, lookup.read(), file);
            return lookup;
        } catch (IllegalArgumentException e) {
            throw new StartupException(FILE + ": " + e.getMessage());
        }
    }

    private static MemberLookup names(Settings settings, String dns, int expect, String own, boolean anywhere) {
        if (expect < 2) {
            throw settings.refusal(
                    EXPECT,
                    expect == 0 ? "not set" : expect,
                    "2.." + MEMBERS_MAX + ", the number of nodes to wait for before a cluster is founded");
        }
        if (anywhere) {
            throw settings.refusal(ADVERTISE, own, "an address by which others reach this node, as " + DNS + " has it");
        }
        if (MemberNames.isService(dns)) {
            if (!dns.startsWith("_") || !Hosts.isValid(dns)) {
                throw settings.refusal(DNS, dns, "name:port, or _service._tcp.name, whose records have the ports");
            }
            return new MemberNames(dns, 0, expect, MemberNames.SYSTEM);
        }
        try {
            String wildcard = dns.startsWith("*.") ? "*." : "";
            HostPort address = HostPort.of(MemberAddress.read(dns.substring(wildcard.length())));
            return new MemberNames(wildcard + address.host(), address.port(), expect, MemberNames.SYSTEM);
        } catch (IllegalArgumentException e) {
            throw settings.refusal(DNS, dns, "name:port, or _service._tcp.name, whose records have the ports");
        }
    }

    private static void checkOwn(Settings settings, String own, List<String> members, String source) {
        if (!MemberAddress.isAmong(own, members)) {
            throw settings.refusal(ADVERTISE, own, "this node's own address, as " + source + " has it: " + members);
        }
    }

    public boolean alone() {
        return lookup == null;
    }

    PeerSecret peerSecret() {
        return new PeerSecret(name, secret, secondSecret);
    }

    /** The Raft group; null for a standalone node. */
    @Nullable
    GroupConfig group(InetAddress address, int raftPort, @Nullable SocketTls tls) {
        if (lookup == null) {
            return null;
        }
        int port = HostPort.of(advertise).port();
        return new GroupConfig(
                lookup, raftPort - port, new InetSocketAddress(address, raftPort), peerSecret(), tls, statefulSet);
    }

    /** Returns this node, as others see it. */
    ClusterMember self(NodeId id, int clusterPort, int raftPort) {
        HostPort own = HostPort.of(advertise);
        return new ClusterMember(
                id,
                advertise,
                own.withPort(clusterPort).toString(),
                alone() ? "" : own.withPort(raftPort).toString());
    }
}
