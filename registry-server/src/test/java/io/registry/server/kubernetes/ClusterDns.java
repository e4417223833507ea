package io.registry.server.kubernetes;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Serves the records of headless services with dnsmasq, from the endpoint slices that the controller makes. */
final class ClusterDns {

    static final String DOMAIN = "default.svc.cluster.local";

    final Path resolvConf;

    private final ControlPlane plane;
    private Set<String> served = Set.of();
    private @Nullable Process server;

    ClusterDns(ControlPlane plane) {
        this.plane = plane;
        this.resolvConf = plane.host.write(
                "resolv.conf",
                "nameserver " + plane.host.place().host() + "\nsearch " + DOMAIN + "\noptions ndots:5\n");
    }

    /** Only a restart gives dnsmasq other service records. */
    void sync() {
        Set<String> records = records();
        if (records.equals(served)) {
            return;
        }
        served = records;
        plane.host.write("dnsmasq.conf", String.join("\n", records));
        if (server != null) {
            server.destroyForcibly().onExit().join();
        }
        server = plane.host.start(
                "dnsmasq",
                List.of(
                        "dnsmasq",
                        "--no-daemon",
                        "--no-resolv",
                        "--no-hosts",
                        "--local=/#/",
                        "--conf-file=dnsmasq.conf"));
    }

    private Set<String> records() {
        Set<String> records = new TreeSet<>();
        for (JsonNode slice :
                plane.get("/apis/discovery.k8s.io/v1/endpointslices").path("items")) {
            String service =
                    slice.at("/metadata/labels/kubernetes.io~1service-name").asString() + "." + DOMAIN;
            for (JsonNode endpoint : slice.path("endpoints")) {
                if (endpoint.has("hostname") && endpoint.at("/conditions/ready").asBoolean()) {
                    String name = endpoint.path("hostname").asString() + "." + service;
                    records.add("host-record=" + name + ","
                            + endpoint.at("/addresses/0").asString());
                    for (JsonNode port : slice.path("ports")) {
                        records.add("srv-host=_%s._tcp.%s,%s,%s"
                                .formatted(port.path("name").asString(), service, name, port.path("port")));
                    }
                }
            }
        }
        return records;
    }
}
