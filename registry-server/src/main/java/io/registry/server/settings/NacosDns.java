package io.registry.server.settings;

import io.registry.server.dns.DnsConfig;
import io.registry.server.settings.Translation.Value;
import java.util.Optional;

/**
 * The part of {@link NacosVariables} that answers the names of Nacos 3.3's DNS. That has no login, publishes one
 * namespace, and by default serves only its own machine.
 */
final class NacosDns {

    private static final String OURS = "registry.dns.";
    private static final String THEIRS = "nacos.naming.dns.";
    private static final String NETWORKS = OURS + "networks";
    private static final String LOOPBACK = "127.0.0.1";

    private final Translation nacos;
    private final NacosProperties properties;

    NacosDns(Translation nacos, NacosProperties properties) {
        this.nacos = nacos;
        this.properties = properties;
    }

    /** An operator who has set the port has set up DNS, and gets none of Nacos's defaults. */
    void translate() {
        if (nacos.isOurs(DnsConfig.PORT)
                || properties.take(NacosName.DNS).filter(nacos::isOn).isEmpty()) {
            return;
        }
        nacos.offer(DnsConfig.PORT, take("port", "5353"));
        nacos.offer(OURS + "domain", take("domain-suffix", "nacos"));
        take("ttl").ifPresent(seconds -> nacos.offerSeconds(OURS + "ttl", seconds));
        nacos.offer(OURS + "namespaces", only("namespace", "public", "SERVICE.GROUP.NAMESPACE"));
        only("default-group", "DEFAULT_GROUP", "SERVICE.GROUP");
        take("forward-enabled")
                .filter(nacos::isOn)
                .ifPresent(forward -> nacos.refuse(
                        forward,
                        "false, since this server forwards no query; or " + DnsConfig.PORT
                                + " behind a resolver, as in docs/dns.md"));
        callers(take("bind-address", LOOPBACK));
    }

    /** With another value, the short names would mean other services here than in Nacos. */
    private Value only(String name, String fixed, String form) {
        Value value = take(name, fixed);
        if (!value.text().equals(fixed)) {
            nacos.refuse(value, fixed + "; or " + DnsConfig.PORT + ", and callers that ask for " + form + ".DOMAIN");
        }
        return new Value(fixed, value.origin());
    }

    /** All ports of this server have the same address, so a list of networks stands in for that of Nacos. */
    private void callers(Value bound) {
        boolean local = bound.text().matches("127(\\.\\d+){3}|localhost|\\[?::1]?");
        if (local) {
            nacos.offer(NETWORKS, new Value("127.0.0.0/8,::1", bound.origin()));
        } else if (!nacos.isOurs(NETWORKS)) {
            nacos.warn(NETWORKS + ": not set, so unlike in Nacos only loopback and private networks may ask (expected:"
                    + " the networks of the callers, if there are others)");
        }
        String address = nacos.value("server.address").isEmpty() ? LOOPBACK : nacos.value("server.address");
        if (!address.equals(bound.text()) && !(local && address.equals("0.0.0.0"))) {
            nacos.warn(bound.origin() + ": " + Settings.shown(bound.text()) + ", but " + DnsConfig.PORT
                    + " is opened at server.address (expected: " + Settings.shown(address) + ")");
        }
    }

    private Value take(String name, String fallback) {
        return take(name).orElse(new Value(fallback, "the default of " + THEIRS + name));
    }

    private Optional<Value> take(String name) {
        return properties.find(THEIRS + name).map(NacosProperties::unquoted).map(nacos::take);
    }
}
