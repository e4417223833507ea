package io.registry.server.dns;

import static io.registry.server.dns.RecordFactory.ADDR;
import static io.registry.server.dns.ServiceIndex.DEFAULT_GROUP;
import static io.registry.server.dns.ServiceIndex.DEFAULT_NAMESPACE;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.service.Viewer;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * The names of the domain and their records: {@code [_x._tcp.][cluster.]service[.group[.namespace]]}, {@code
 * hex.addr}, and the parents of both. A parent must exist, because NXDOMAIN denies everything below a name (RFC 8020).
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
final class Zone {

    /** What a name that exists has for one type; no answers mean NODATA. */
    record Found(List<Record> answers, List<Record> additional) {
        static final Found NO_DATA = of(List.of());

        static Found of(List<Record> answers) {
            return new Found(answers, List.of());
        }
    }

    private static final String TCP = "_tcp";
    private static final Viewer NOWHERE = Viewer.of(null, "");

    /** 2^64 divided by the golden ratio. Its multiples spread evenly, so few draws already follow the weights. */
    private static final long GOLDEN_STEP = 0x9e37_79b9_7f4a_7c15L;

    private final ServiceIndex index;
    private final RecordFactory records;
    private final Record self;
    private final LongSupplier wallMillis;
    private final AtomicLong draws = new AtomicLong();

    /** {@code ip} is this member's address. */
    Zone(ServiceIndex index, RecordFactory records, String ip, LongSupplier wallMillis) {
        this.index = index;
        this.records = records;
        this.self = records.address(Objects.requireNonNull(RecordFactory.hex(ip), ip));
        this.wallMillis = wallMillis;
    }

    boolean contains(Name name) {
        return name.subdomain(records.domain());
    }

    /** Returns the length of the part of a name that the domain in the question does not compress. */
    int bytesBeforeDomain(Name name) {
        return name.length() - records.domain().length();
    }

    Record soa() {
        return records.soa(self.getName(), wallMillis.getAsLong());
    }

    /** Returns the shortest name that leads to a service's path, without a final dot. */
    String nameOf(ServiceKey key) {
        String service = Labels.fold(key.name());
        String group = Labels.fold(key.group());
        String namespace = Labels.fold(key.namespace());
        String domain = records.domain().toString(true);
        if (!namespace.equals(DEFAULT_NAMESPACE) || isAddress(service, group)) {
            return String.join(".", service, group, namespace, domain);
        }
        return group.equals(DEFAULT_GROUP) ? service + "." + domain : String.join(".", service, group, domain);
    }

    /** Looks up a name that the zone {@link #contains}. Returns null if it does not exist. */
    @Nullable
    Found find(Name name, int type, InetAddress from) {
        Found found = lookUp(name, type, () -> Viewer.of(null, from.getHostAddress()));
        return found != null && type == Type.ANY ? Found.of(List.of(records.hinfo())) : found;
    }

    private @Nullable Found lookUp(Name name, int type, Supplier<Viewer> asker) {
        int count = name.labels() - records.domain().labels();
        if (count == 0) {
            return apex(type);
        }
        int prefix = prefix(name, count);
        String[] labels = new String[count - prefix];
        for (int i = 0; i < labels.length; i++) {
            labels[i] = Labels.fold(label(name, prefix + i));
        }
        if (prefix == 0 && labels.length == 2 && isAddress(labels[0], labels[1])) {
            Record address = records.spelled(labels[0]);
            return address.getType() == type ? Found.of(List.of(address)) : Found.NO_DATA;
        }
        InstanceRecords instances = instances(labels, asker);
        if (instances == null) {
            return prefix == 0 && isParent(labels) ? Found.NO_DATA : null;
        }
        if (type == Type.SRV && prefix != 1) {
            return new Found(instances.srv(), instances.targets());
        }
        if ((type == Type.A || type == Type.AAAA) && prefix == 0) {
            List<Record> nearby = addresses(instances, type);
            // The asker's zone may have addresses only of the other family, and a traffic rule never empties an answer.
            InstanceRecords all = nearby.isEmpty() ? instances(labels, () -> NOWHERE) : null;
            return Found.of(all == null ? nearby : addresses(all, type));
        }
        return Found.NO_DATA;
    }

    private Found apex(int type) {
        return switch (type) {
            case Type.SOA -> Found.of(List.of(soa()));
            case Type.NS -> new Found(List.of(records.ns(self.getName())), List.of(self));
            default -> Found.NO_DATA;
        };
    }

    /** Returns 2 for a name that begins with {@code _anything._tcp}, 1 for its parent, and otherwise 0. */
    private static int prefix(Name name, int count) {
        if (name.getLabel(0)[1] != '_') {
            return 0;
        }
        if (count > 1 && label(name, 1).equalsIgnoreCase(TCP)) {
            return 2;
        }
        return label(name, 0).equalsIgnoreCase(TCP) ? 1 : 0;
    }

    private static String label(Name name, int index) {
        byte[] withLength = name.getLabel(index);
        return new String(withLength, 1, withLength.length - 1, StandardCharsets.UTF_8);
    }

    private static boolean isAddress(String first, String second) {
        return second.equals(ADDR) && RecordFactory.isAddress(first);
    }

    private @Nullable InstanceRecords instances(String[] labels, Supplier<Viewer> asker) {
        String path = switch (labels.length) {
            case 1 -> ServiceIndex.path(DEFAULT_NAMESPACE, DEFAULT_GROUP, labels[0]);
            case 2 -> ServiceIndex.path(DEFAULT_NAMESPACE, labels[1], labels[0]);
            case 3 -> ServiceIndex.path(labels[2], labels[1], labels[0]);
            case 4 -> ServiceIndex.path(labels[3], labels[2], labels[1]);
            default -> null;
        };
        ServiceAnswers service = path == null ? null : index.service(path);
        if (service == null) {
            return null;
        }
        Viewer viewer = service.view().isRouted() ? asker.get() : NOWHERE;
        return labels.length == 4 ? service.cluster(labels[0], viewer) : service.all(viewer);
    }

    private boolean isParent(String[] labels) {
        return switch (labels.length) {
            case 1 ->
                labels[0].equals(ADDR)
                        || index.hasBelow(labels[0] + ".")
                        || index.hasBelow(DEFAULT_NAMESPACE + "." + labels[0] + ".");
            case 2 -> index.hasBelow(labels[1] + "." + labels[0] + ".");
            default -> false;
        };
    }

    private List<Record> addresses(InstanceRecords instances, int type) {
        double draw = (draws.addAndGet(GOLDEN_STEP) >>> 11) * 0x1p-53;
        if (!instances.hosts().isEmpty()) {
            return instances.hosts().rotated(draw).subList(0, 1);
        }
        return (type == Type.A ? instances.ipv4() : instances.ipv6()).rotated(draw);
    }
}
