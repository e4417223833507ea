package io.registry.server.dns;

import io.registry.api.model.Instance;
import io.registry.server.core.client.EurekaMark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Record;

/**
 * The records of a list of instances. Their order depends only on addresses and ports, so it is the same on every
 * member: HAProxy, which reads truncated answers, would otherwise keep dropping servers.
 *
 * @param hosts a CNAME for each instance that has only a host name; empty if any has an IP address
 * @param targets the addresses of the SRV records' targets
 */
record InstanceRecords(
        WeightedRecords ipv4, WeightedRecords ipv6, WeightedRecords hosts, List<Record> srv, List<Record> targets) {

    /** HAProxy divides SRV weights by 256, so this gives it ten steps. */
    private static final int WEIGHT_MAX = 2_560;

    /** See {@link RecordFactory#target}. */
    private record Endpoint(String target, int port, double weight) {

        static final Comparator<Endpoint> ORDER =
                Comparator.comparing(Endpoint::target).thenComparingInt(Endpoint::port);
    }

    static InstanceRecords of(List<Instance> instances, RecordFactory records) {
        List<Endpoint> all = new ArrayList<>(instances.size());
        for (Instance instance : instances) {
            String target = target(instance);
            if (target != null) {
                all.add(new Endpoint(target, instance.port(), instance.weight()));
            }
        }
        all.sort(Endpoint.ORDER);
        List<Endpoint> endpoints = merged(all, (a, b) -> Endpoint.ORDER.compare(a, b) == 0);
        List<Endpoint> targets = merged(endpoints, (a, b) -> a.target().equals(b.target()));
        List<Endpoint> addresses = having(targets, target -> !RecordFactory.isHost(target));
        return new InstanceRecords(
                weighted(having(addresses, RecordFactory::isIpv4), records::spelled),
                weighted(having(addresses, target -> !RecordFactory.isIpv4(target)), records::spelled),
                weighted(addresses.isEmpty() ? targets : List.of(), records::cname),
                srv(endpoints, records),
                new LazyRecords<>(addresses, address -> records.address(address.target())));
    }

    /** Prefers a known address to a host name, which forwarders and load balancers would not resolve. */
    private static @Nullable String target(Instance instance) {
        String registered = RecordFactory.target(instance.ip());
        String ip = instance.metadata().get(EurekaMark.IP_KEY);
        if (ip == null || (registered != null && !RecordFactory.isHost(registered))) {
            return registered;
        }
        String known = RecordFactory.target(ip);
        return known == null || RecordFactory.isHost(known) || RecordFactory.isWildcard(known) ? registered : known;
    }

    /** A record may occur only once in a set, so neighbors that give the same one add their weights. */
    private static List<Endpoint> merged(List<Endpoint> sorted, BiPredicate<Endpoint, Endpoint> same) {
        List<Endpoint> merged = new ArrayList<>(sorted.size());
        for (Endpoint next : sorted) {
            int last = merged.size() - 1;
            if (last >= 0 && same.test(merged.get(last), next)) {
                double weight = merged.get(last).weight() + next.weight();
                merged.set(last, new Endpoint(next.target(), next.port(), weight));
            } else {
                merged.add(next);
            }
        }
        return merged;
    }

    private static List<Endpoint> having(List<Endpoint> endpoints, Predicate<String> target) {
        return endpoints.stream().filter(each -> target.test(each.target())).toList();
    }

    private static WeightedRecords weighted(List<Endpoint> targets, Function<String, Record> make) {
        return new WeightedRecords(
                new LazyRecords<>(targets, each -> make.apply(each.target())),
                targets.stream().mapToDouble(Endpoint::weight));
    }

    private static List<Record> srv(List<Endpoint> endpoints, RecordFactory records) {
        DoubleSummaryStatistics weights =
                endpoints.stream().mapToDouble(Endpoint::weight).summaryStatistics();
        double largest = weights.getMax();
        boolean equal = weights.getMin() == largest;
        return new LazyRecords<>(endpoints, endpoint -> {
            int scaled = equal ? 1 : (int) Math.max(1, Math.round(endpoint.weight() / largest * WEIGHT_MAX));
            return records.srv(scaled, endpoint.port(), endpoint.target());
        });
    }
}
