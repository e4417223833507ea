package io.registry.server.raft.port;

import io.registry.distro.model.NodeId;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.MemberAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the nodes of other clusters from those of this one, and remembers the ones that it has recently met.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class ForeignNodes {

    private static final Logger LOG = LoggerFactory.getLogger(ForeignNodes.class);

    /** A foreign node at a member's address is called several times a second; this outlasts its restart. */
    private static final Duration REMEMBERED = Duration.ofMinutes(1);

    private final ClusterMember self;
    private final Supplier<KnownMembers> known;
    private final LongSupplier nanos;
    private volatile Supplier<Lineage> lineage = () -> Lineage.UNKNOWN;

    /** When each was last met, by HTTP address. Only nodes that know the secret get here. */
    private final Map<String, Long> metNanos = new ConcurrentHashMap<>();

    public ForeignNodes(ClusterMember self, Supplier<KnownMembers> known, LongSupplier nanos) {
        this.self = self;
        this.known = known;
        this.nanos = nanos;
    }

    /** Call before each opening of the log. */
    public void follow(Supplier<Lineage> ofLog) {
        lineage = ofLog;
    }

    /** Returns what this node says of itself now. */
    Introduction own() {
        KnownMembers now = known.get();
        List<NodeId> ids = now.members().stream().map(ClusterMember::id).toList();
        return new Introduction(self.http(), now.clusterId(), ids, lineage.get());
    }

    /** Returns whether a node belongs to another cluster, and remembers the answer. */
    public boolean recognize(Introduction other) {
        Introduction own = own();
        if (!other.isForeignTo(own)) {
            metNanos.remove(other.http());
            return false;
        }
        if (metNanos.put(other.http(), nanos.getAsLong()) != null) {
            return true;
        }
        if (!own.clusterId().isEmpty() && own.clusterId().equals(other.clusterId())) {
            LOG.warn(
                    "refusing a member that has committed other entries than this one, because some members went back"
                            + " to older disks; start the outdated one with a new data directory, and keep its old one: address={}",
                    other.http());
        } else {
            LOG.warn(
                    "refusing a node of another cluster with the same name and secret: address={} itsCluster={}"
                            + " ownCluster={}",
                    other.http(),
                    describe(other),
                    describe(own));
        }
        return true;
    }

    private static String describe(Introduction node) {
        return node.clusterId().isEmpty() ? node.members().toString() : node.clusterId();
    }

    /** Returns the HTTP addresses of the foreign nodes, in order. */
    public List<String> addresses() {
        long now = nanos.getAsLong();
        metNanos.values().removeIf(met -> now - met > REMEMBERED.toNanos());
        return metNanos.keySet().stream().sorted().toList();
    }

    /** Returns whether foreign nodes have the addresses of most members, so that this node's cluster has been replaced. */
    public boolean holdMajority() {
        List<String> addresses = addresses();
        List<ClusterMember> members = known.get().members();
        long taken = members.stream()
                .filter(member -> !member.id().equals(self.id()) && MemberAddress.isAmong(member.http(), addresses))
                .count();
        return taken > members.size() / 2;
    }

    /** Call when this node leaves its cluster, whose foreign nodes need not be those of the next. */
    public void forget() {
        lineage = () -> Lineage.UNKNOWN;
        metNanos.clear();
    }
}
