package io.registry.server.settings;

import io.registry.api.check.Names;
import io.registry.server.auth.AccessConfig;
import io.registry.server.dns.DnsConfig;
import io.registry.server.net.ip.IpNetworks;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The settings of DNS. */
final class DnsSettings {

    private static final String DOMAIN = "registry.dns.domain";
    private static final String TTL = "registry.dns.ttl";
    private static final String NAMESPACES = "registry.dns.namespaces";
    private static final String NETWORKS = "registry.dns.networks";
    private static final List<String> ALL = List.of("*");
    private static final String LABEL = "[a-z0-9]([a-z0-9-]*[a-z0-9])?";
    private static final List<String> PRIVATE =
            List.of("127.0.0.0/8", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "::1", "fc00::/7");

    private DnsSettings() {}

    /** Returns null unless a port is set. */
    static @Nullable DnsConfig read(Settings settings, InetAddress address) {
        Optional<Integer> port = settings.optionalPort(DnsConfig.PORT);
        String domain = domain(settings);
        Duration ttl = ttl(settings);
        Set<String> namespaces = namespaces(settings);
        IpNetworks networks = networks(settings);
        return port.isEmpty()
                ? null
                : new DnsConfig(new InetSocketAddress(address, port.get()), domain, ttl, namespaces, networks);
    }

    /** DNS has no login, so its port would otherwise bypass every permission unnoticed. */
    static void checkPublished(Settings settings, @Nullable DnsConfig dns, AccessConfig access) {
        if (dns != null && access.clients() == AccessConfig.Login.REQUIRED && !settings.isSet(NAMESPACES)) {
            throw new StartupException(NAMESPACES + ": not set, and clients must log in, which DNS cannot ask for"
                    + " (expected: the namespaces that anybody may resolve, with commas between them, or *)");
        }
    }

    private static String domain(Settings settings) {
        String given = settings.text(DOMAIN, "registry.internal");
        String domain = given.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        if (domain.length() > DnsConfig.DOMAIN_MAX || !domain.matches(LABEL + "(\\." + LABEL + ")*")) {
            throw settings.refusal(
                    DOMAIN,
                    given,
                    "a name such as registry.internal, of at most " + DnsConfig.DOMAIN_MAX
                            + " letters, digits, hyphens and dots");
        }
        return domain;
    }

    private static Duration ttl(Settings settings) {
        Duration ttl = settings.duration(TTL, Duration.ofSeconds(5), Duration.ZERO, Duration.ofHours(1));
        if (ttl.toNanosPart() != 0) {
            throw settings.refusal(TTL, ttl, "whole seconds with their unit, such as 5s");
        }
        return ttl;
    }

    private static @Nullable Set<String> namespaces(Settings settings) {
        List<String> names = settings.list(NAMESPACES, ALL);
        if (names.equals(ALL)) {
            return null;
        }
        if (names.isEmpty() || names.stream().anyMatch(name -> Names.formatNamespace(name) != null)) {
            throw settings.refusal(
                    NAMESPACES, String.join(",", names), "ids of namespaces with commas between them, or only *");
        }
        return new TreeSet<>(names);
    }

    private static IpNetworks networks(Settings settings) {
        List<String> networks = settings.networks(NETWORKS, PRIVATE);
        if (networks.isEmpty()) {
            throw settings.refusal(NETWORKS, "", Settings.NETWORKS);
        }
        return IpNetworks.of(networks);
    }
}
