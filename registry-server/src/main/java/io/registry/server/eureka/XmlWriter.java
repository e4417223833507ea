package io.registry.server.eureka;

import io.registry.server.eureka.InstanceInfo.DataCenter;
import io.registry.server.eureka.InstanceInfo.Lease;
import io.registry.server.eureka.InstanceInfo.Port;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes the XML of Eureka's server. It is well formed whatever the names and the metadata hold. */
final class XmlWriter implements BodyWriter {

    private final Body body;
    private final StringBuilder xml = new StringBuilder();

    XmlWriter(Body body) {
        this.body = body;
    }

    @Override
    public void applications(String version, String hash, ApplicationList listing) {
        xml.append("<applications>");
        element("versions__delta", version);
        element("apps__hashcode", hash);
        flush();
        for (ApplicationList section : listing.sections()) {
            body.section(section, () -> section.applications().forEach(this::application));
        }
        end("applications");
    }

    @Override
    public void application(String name, List<ListedInstance> instances) {
        xml.append("<application>");
        element("name", name);
        for (int i = 0; i < instances.size() && !body.isTooLarge(); i++) {
            instance(instances.get(i));
        }
        end("application");
    }

    @Override
    public void instance(ListedInstance instance) {
        InstanceInfo info = instance.info();
        xml.append("<instance>");
        element("instanceId", info.instanceId());
        element("hostName", info.hostName());
        element("app", info.app());
        element("appGroupName", info.appGroupName());
        element("ipAddr", info.ipAddr());
        element("sid", info.sid());
        element("status", info.status());
        element("overriddenstatus", info.overriddenStatus());
        port("port", Objects.requireNonNull(info.port()));
        port("securePort", Objects.requireNonNull(info.securePort()));
        element("countryId", info.countryId());
        dataCenter(Objects.requireNonNull(info.dataCenterInfo()));
        lease(Objects.requireNonNull(info.leaseInfo()));
        metadata(info.metadata());
        element("homePageUrl", info.homePageUrl());
        element("statusPageUrl", info.statusPageUrl());
        element("healthCheckUrl", info.healthCheckUrl());
        element("secureHealthCheckUrl", info.secureHealthCheckUrl());
        element("vipAddress", info.vipAddress());
        element("secureVipAddress", info.secureVipAddress());
        element("isCoordinatingDiscoveryServer", info.isCoordinatingDiscoveryServer());
        element("lastUpdatedTimestamp", info.lastUpdatedTimestamp());
        element("lastDirtyTimestamp", info.lastDirtyTimestamp());
        element("actionType", info.actionType());
        element("asgName", info.asgName());
        end("instance");
    }

    private void port(String name, Port port) {
        xml.append("<" + name + " enabled=\"" + port.enabled() + "\">" + port.number() + "</" + name + ">");
    }

    private void dataCenter(DataCenter center) {
        xml.append("<dataCenterInfo class=\"" + center.type() + "\">");
        element("name", center.name());
        metadata(center.metadata());
        xml.append("</dataCenterInfo>");
    }

    private void metadata(@Nullable Map<String, String> metadata) {
        if (metadata != null) {
            xml.append("<metadata>");
            metadata.forEach((key, value) -> element(name(key), value));
            xml.append("</metadata>");
        }
    }

    private void lease(Lease lease) {
        xml.append("<leaseInfo>");
        element("renewalIntervalInSecs", lease.renewalIntervalInSecs());
        element("durationInSecs", lease.durationInSecs());
        element("registrationTimestamp", lease.registrationTimestamp());
        element("lastRenewalTimestamp", lease.lastRenewalTimestamp());
        element("evictionTimestamp", lease.evictionTimestamp());
        element("serviceUpTimestamp", lease.serviceUpTimestamp());
        xml.append("</leaseInfo>");
    }

    private void end(String name) {
        xml.append("</").append(name).append(">\n");
        flush();
    }

    private void flush() {
        body.write(xml.toString());
        xml.setLength(0);
    }

    private void element(String name, @Nullable Object value) {
        if (value != null) {
            xml.append('<').append(name).append('>');
            text(value.toString());
            xml.append("</").append(name).append('>');
        }
    }

    /** Drops the characters that XML 1.0 cannot hold even as references. */
    private void text(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '<' -> xml.append("&lt;");
                case '>' -> xml.append("&gt;");
                case '&' -> xml.append("&amp;");
                case '\r' -> xml.append("&#xd;");
                default -> {
                    if (c == '\t' || c == '\n' || (c >= ' ' && c < 0xfffe)) {
                        xml.append(c);
                    }
                }
            }
        }
    }

    /** Escapes a key as XStream does: {@code _} is doubled, and {@code /} becomes {@code _.002f}. */
    private static String name(String key) {
        StringBuilder name = new StringBuilder();
        for (int i = 0; i < key.length(); i++) {
            char c = key.charAt(i);
            boolean letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
            boolean inner = (c >= '0' && c <= '9') || c == '-' || c == '.';
            if (letter || (inner && i > 0)) {
                name.append(c);
            } else {
                name.append(c == '_' ? "__" : "_." + HexFormat.of().toHexDigits(c));
            }
        }
        return name.toString();
    }
}
