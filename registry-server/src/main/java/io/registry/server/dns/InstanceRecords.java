package io.registry.server.dns;

import io.registry.api.model.Instance;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * The records of a list of instances. Their order depends only on addresses and ports, so it is the same on every
 * member: HAProxy, which reads truncated answers, would otherwise keep dropping servers.
 *
 * @param hosts a CNAME for each instance that has a host name; empty if any has an IP address
 * @param targets the addresses of the SRV records' targets
 */
record InstanceRecords(
        WeightedRecords ipv4, WeightedRecords ipv6, WeightedRecords hosts, List<Record> srv, List<Record> targets) {

    /** HAProxy divides SRV weights by 256, so this gives it ten steps. */
    private static final int WEIGHT_MAX = 2_560;

    private record Endpoint(Name target, int port) {
        static final Comparator<Endpoint> ORDER =
                Comparator.comparing(Endpoint::target).thenComparingInt(Endpoint::port);
    }

    /** A record may occur only once in a set, so instances that give the same one add their weights. */
    static InstanceRecords of(List<Instance> instances, RecordFactory records) {
        Map<Name, Record> addresses = new TreeMap<>();
        Map<Name, Double> byTarget = new TreeMap<>();
        Map<Endpoint, Double> byEndpoint = new TreeMap<>(Endpoint.ORDER);
        for (Instance instance : instances) {
            // An address with a zone means something only on its own host.
            Record address = instance.ip().contains("%") ? null : records.address(instance.ip());
            Name target = address == null ? RecordFactory.host(instance.ip()) : address.getName();
            if (target == null) {
                continue;
            }
            if (address != null) {
                addresses.put(target, address);
            }
            byTarget.merge(target, instance.weight(), Double::sum);
            byEndpoint.merge(new Endpoint(target, instance.port()), instance.weight(), Double::sum);
        }
        WeightedRecords.Builder ipv4 = new WeightedRecords.Builder();
        WeightedRecords.Builder ipv6 = new WeightedRecords.Builder();
        WeightedRecords.Builder hosts = new WeightedRecords.Builder();
        byTarget.forEach((target, weight) -> {
            Record address = addresses.get(target);
            if (address != null) {
                (address.getType() == Type.A ? ipv4 : ipv6).add(address, weight);
            } else if (addresses.isEmpty()) {
                hosts.add(records.cname(target), weight);
            }
        });
        return new InstanceRecords(
                ipv4.build(), ipv6.build(), hosts.build(), srv(byEndpoint, records), List.copyOf(addresses.values()));
    }

    private static List<Record> srv(Map<Endpoint, Double> weights, RecordFactory records) {
        if (weights.isEmpty()) {
            return List.of();
        }
        double largest = Collections.max(weights.values());
        boolean equal = Collections.min(weights.values()) == largest;
        List<Record> srv = new ArrayList<>(weights.size());
        weights.forEach((endpoint, weight) -> {
            int scaled = equal ? 1 : (int) Math.max(1, Math.round(weight / largest * WEIGHT_MAX));
            srv.add(records.srv(scaled, endpoint.port(), endpoint.target()));
        });
        return srv;
    }
}
