package io.registry.server.settings;

import io.registry.api.text.Hosts;
import io.registry.api.text.TypedText;
import io.registry.server.core.member.HostPort;
import io.registry.server.core.member.MemberAddress;
import io.registry.server.core.member.MemberFile;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** The part of {@link NacosVariables} that finds the members, and this machine among them. */
final class NacosMembers {

    static final String FILE = NacosVariables.HOME + "/conf/cluster.conf";

    private static final String PEER_FINDER = NacosVariables.HOME + "/plugins/peer-finder";
    private static final String SERVERS = NacosName.SERVERS.variable();
    private static final String REPLICAS = NacosName.REPLICAS.variable();
    private static final String OWN_IP = NacosName.OWN_IP.variable();
    private static final String NETWORKS = "PREFERRED_NETWORKS";
    private static final String INTERFACES = "IGNORED_INTERFACES";
    private static final String ADDRESS = "server.address";

    private final Translation nacos;
    private final Machine machine;

    NacosMembers(Translation nacos, Machine machine) {
        this.nacos = nacos;
        this.machine = machine;
    }

    /**
     * Returns whether the node is one of a cluster, or was meant to be.
     *
     * @param certain whether a variable is set that only a server of Nacos reads
     */
    boolean translate(boolean certain) {
        try {
            return find(certain);
        } catch (StartupException e) {
            nacos.refuse(Objects.requireNonNull(e.getMessage()));
            // These would be refused once the list is right.
            patterns(NETWORKS);
            patterns(INTERFACES);
            return true;
        }
    }

    private boolean find(boolean certain) {
        if (Stream.of(ClusterSettings.MEMBERS, ClusterSettings.FILE, ClusterSettings.DNS)
                        .anyMatch(setting -> !nacos.value(setting).isEmpty())
                || hasData("cluster.conf")) {
            return true;
        }
        nacos.take("PREFER_HOST_MODE");
        if (nacos.take("MODE").equals("standalone")) {
            return false;
        }
        // Manifests with a list also set SERVICE_NAME, which Nacos reads only where the peer finder is installed.
        if (nacos.has("SERVICE_NAME")
                && nacos.has("POD_NAMESPACE")
                && (machine.has(PEER_FINDER) || certain && !nacos.has(SERVERS) && !nacos.has("MEMBER_LIST"))) {
            return pods();
        }
        if (nacos.has(SERVERS)) {
            return listed(SERVERS);
        }
        if (machine.read(FILE).lines().anyMatch(line -> !line.isEmpty() && !line.startsWith("#"))) {
            return filed();
        }
        if (nacos.has("MEMBER_LIST")) {
            return listed("MEMBER_LIST");
        }
        if (nacos.peek("MODE").equals("cluster") || wantsReplicas() || machine.has(FILE)) {
            tooFew(SERVERS + ", " + FILE + ": no members");
        }
        return false;
    }

    private boolean wantsReplicas() {
        return !nacos.peek(REPLICAS).matches("|1");
    }

    /** Each server of such a deployment would keep data of its own. One that already does so goes on. */
    private void tooFew(String found) {
        String line = found + " (expected: all members of the cluster, with blanks or commas between them, or"
                + " MODE=standalone)";
        if (!hasData("raft")) {
            throw new StartupException(line);
        }
        nacos.warn(line);
    }

    private boolean hasData(String file) {
        String directory = nacos.value("registry.data-dir");
        return machine.has((directory.isEmpty() ? "data" : directory) + "/" + file);
    }

    /** A pod keeps its name, but not its IP address. */
    private boolean pods() {
        String domain = nacos.take("DOMAIN_NAME");
        String service = nacos.take("SERVICE_NAME") + "." + nacos.take("POD_NAMESPACE") + ".svc."
                + (domain.isEmpty() ? "cluster.local" : domain) + ":" + port();
        if (!nacos.isOurs(ClusterSettings.EXPECT)) {
            if (nacos.take(REPLICAS).equals("1")) {
                return false;
            }
            if (nacos.has(REPLICAS)) {
                nacos.set(ClusterSettings.EXPECT, nacos.peek(REPLICAS), REPLICAS);
            } else {
                nacos.set(ClusterSettings.EXPECT, "3", "the absence of " + REPLICAS);
                nacos.warn(REPLICAS + ": not set, so a new cluster forms when 3 pods answer (expected: the number of"
                        + " replicas, if it is another)");
            }
        }
        String origin = "SERVICE_NAME, POD_NAMESPACE, DOMAIN_NAME";
        nacos.set(ClusterSettings.DNS, "*." + service, origin);
        if (!nacos.isOurs(ClusterSettings.ADVERTISE)) {
            nacos.set(ClusterSettings.ADVERTISE, shortHostName() + "." + service, origin);
        }
        listen(origin);
        return true;
    }

    private boolean listed(String variable) {
        List<String> members;
        try {
            members = Arrays.stream(TypedText.plain(nacos.take(variable)).split("[\\s,]+"))
                    .filter(entry -> !entry.isEmpty())
                    .map(entry -> MemberAddress.read(entry.replaceFirst("\\?.*", ""), port()))
                    .distinct()
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new StartupException(variable + ": " + e.getMessage());
        }
        return join(members, ClusterSettings.MEMBERS, String.join(",", members), variable);
    }

    private boolean filed() {
        try {
            List<String> members = new MemberFile(machine.path(FILE), port()).read();
            return join(members, ClusterSettings.FILE, machine.path(FILE).toString(), FILE);
        } catch (IllegalArgumentException e) {
            throw StartupException.because(e);
        }
    }

    private boolean join(List<String> members, String setting, String value, String origin) {
        // The list has the number.
        nacos.take(REPLICAS);
        if (members.size() < 2) {
            if (wantsReplicas() || self(members).isEmpty()) {
                tooFew(origin + ": only " + members);
            } else {
                nacos.warn(origin + ": one member, so this server is standalone");
            }
            return false;
        }
        if (!nacos.isOurs(ClusterSettings.ADVERTISE)) {
            nacos.set(ClusterSettings.ADVERTISE, self(members).orElseThrow(() -> notListed(members, origin)), origin);
        }
        nacos.set(setting, value, origin);
        listen(origin);
        return true;
    }

    /** Members must reach each other. Those on loopback stay there, and so can share a port. */
    private void listen(String origin) {
        if (!nacos.isOurs(ADDRESS)) {
            String host = nacos.value(ClusterSettings.ADVERTISE).replaceFirst(":\\d+$", "");
            nacos.set(
                    ADDRESS,
                    Hosts.canonical(host).matches("127(\\.\\d+){3}|localhost|\\[(0:){7}1]") ? host : "0.0.0.0",
                    origin);
        }
    }

    /** Names are compared before they are resolved: that of a new pod may not be in DNS yet. */
    private Optional<String> self(List<String> members) {
        String ip = nacos.take(OWN_IP);
        Predicate<InetAddress> preferred = preferred();
        List<Predicate<String>> tests = ip.isEmpty()
                ? List.of(
                        host -> (Hosts.canonical(host) + ".").startsWith(Hosts.canonical(shortHostName()) + "."),
                        host -> resolves(host, machine.interfaces()::containsKey),
                        host -> resolves(host, preferred))
                : List.of(ip::equals, host -> resolves(host, machine.resolver().apply(ip)::contains));
        for (Predicate<String> test : tests) {
            List<String> own = members.stream()
                    .filter(member -> HostPort.of(member).port() == port()
                            && test.test(HostPort.of(member).bareHost()))
                    .toList();
            if (own.size() == 1) {
                return Optional.of(own.get(0));
            }
        }
        return Optional.empty();
    }

    private StartupException notListed(List<String> members, String origin) {
        String ip = nacos.peek(OWN_IP);
        return new StartupException(origin + ": " + members + " (expected: exactly one entry with port " + port()
                + " for " + (ip.isEmpty() ? "this machine, " + machine.hostName() : OWN_IP + "=" + Settings.shown(ip))
                + "; " + OWN_IP + " or " + ClusterSettings.ADVERTISE + " names it)");
    }

    private boolean resolves(String host, Predicate<InetAddress> wanted) {
        return machine.resolver().apply(host).stream().anyMatch(wanted);
    }

    /** The own addresses among which Nacos would choose. */
    private Predicate<InetAddress> preferred() {
        List<Pattern> networks = patterns(NETWORKS);
        List<Pattern> ignored = patterns(INTERFACES);
        boolean siteOnly = nacos.take("USE_ONLY_SITE_INTERFACES").equalsIgnoreCase("true");
        return address -> {
            String name = machine.interfaces().get(address);
            return name != null
                    && ignored.stream().noneMatch(each -> each.matcher(name).matches())
                    && (!siteOnly || address.isSiteLocalAddress())
                    && (networks.isEmpty()
                            || networks.stream()
                                    .anyMatch(each -> each.matcher(address.getHostAddress())
                                            .lookingAt()));
        };
    }

    private List<Pattern> patterns(String variable) {
        try {
            return Arrays.stream(nacos.take(variable).split("\\s*,\\s*"))
                    .filter(each -> !each.isEmpty())
                    .map(Pattern::compile)
                    .toList();
        } catch (PatternSyntaxException e) {
            nacos.refuse(variable, "regular expressions with commas between them");
            return List.of();
        }
    }

    private String shortHostName() {
        return machine.hostName().replaceFirst("\\..*", "");
    }

    private int port() {
        String port = nacos.value("server.port");
        if (port.isEmpty()) {
            return RegistryProperties.PORT;
        }
        if (!port.matches("[1-9]\\d{0,4}") || Integer.parseInt(port) > Settings.PORT_MAX) {
            Translation.Value translated = nacos.settings().remove("server.port");
            throw new StartupException((translated == null ? "server.port" : translated.origin()) + ": "
                    + Settings.shown(port) + " (expected: a port at which the other members reach this one)");
        }
        return Integer.parseInt(port);
    }
}
