package io.registry.server.raft;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.HostPort;
import io.registry.server.core.member.MemberAddress;
import io.registry.server.net.MemberHosts;
import io.registry.server.raft.port.ForeignNodes;
import io.registry.server.raft.port.KnownMembers;
import io.registry.server.raft.port.RaftPortClient;
import io.registry.server.raft.port.RaftPortClients;
import io.registry.server.raft.port.RaftPortMessages;
import io.registry.server.raft.port.RaftPortMessages.Hello;
import io.registry.server.raft.port.RaftPortMessages.Outcome;
import io.registry.server.raft.port.RaftPortMessages.Status;
import io.registry.server.raft.port.Refusal;
import java.io.Closeable;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bootstraps the Raft group and sends requests to its other members.
 *
 * <p>A group forms once. The node with the lowest address forms it after all others have confirmed that they have no
 * group and the same address list. They then adopt its member list, so all start with the same one. A node that starts
 * empty after that never assumes the identity of its address's previous member, which may have voted and acknowledged
 * entries. It asks to replace that member under a new id.
 *
 * <p><b>Threading</b>: one thread at a time; {@link #hello} and {@link #propose} from any thread. Calls block.
 */
final class Group implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(Group.class);

    private static final int HELLO_MILLIS = 2_000;
    private static final int PROPOSE_MILLIS = 4_000;

    /** Includes the time that a joining member needs to catch up. */
    private static final int CHANGE_MILLIS = 40_000;

    private static final Pattern LATER_POD = Pattern.compile("[^.]+-[1-9]\\d*\\..*");

    final ForeignNodes foreignNodes;
    final RaftPortClients clients;

    private final ClusterMember self;
    private final String cluster;
    private final GroupConfig group;
    private final GroupMembership membership;
    private final LongSupplier nanos;
    private volatile List<String> wanted = List.of();
    private volatile String waitingFor = "";
    private List<String> listed = List.of();
    private volatile boolean stopping;
    private volatile boolean postponed;
    private volatile @Nullable SlowDisk slowLeader;

    private record SlowDisk(String description, long heardNanos) {}

    Group(RaftConfig config, GroupConfig group, GroupMembership membership, MemberHosts hosts, LongSupplier nanos) {
        this.self = config.self();
        this.cluster = config.cluster();
        this.group = group;
        this.membership = membership;
        this.nanos = nanos;
        this.foreignNodes = new ForeignNodes(self, membership::known, nanos);
        this.clients = new RaftPortClients(hosts, group.secret(), group.tls(), foreignNodes);
    }

    /** Returns the addresses with which this node would form a group. Thread-safe. */
    List<String> wanted() {
        return wanted;
    }

    /** Returns what the latest attempt to form the group was missing. Thread-safe. */
    String waitingFor() {
        return waitingFor.isEmpty() ? where() : waitingFor;
    }

    /** Repeats the member lookup, so that its errors are logged before the addresses are needed. */
    void refreshLookup() {
        listed = group.lookup().addresses();
    }

    /** Returns the addresses that the latest {@link #refreshLookup} found. */
    List<String> listed() {
        return listed;
    }

    boolean isStatefulSet() {
        return group.statefulSet();
    }

    /** Tells those who ask for this node's status that it stops. Thread-safe. */
    void announceStop() {
        stopping = true;
    }

    /** Takes the announcement back until the next one. Thread-safe. */
    void postponeStop() {
        postponed = true;
        stopping = false;
    }

    boolean isStopping() {
        return stopping;
    }

    boolean isWaitingToStop() {
        return postponed && !stopping;
    }

    /** Describes the member lookup. */
    String where() {
        return group.lookup().describe();
    }

    String raftAddress(String http) {
        return group.raftAddress(http);
    }

    /** Tries once to discover or form the group; empty if the caller must retry. */
    Optional<List<ClusterMember>> form() throws IOException {
        if (!membership.members().isEmpty()) {
            return Optional.of(membership.members());
        }
        wanted = group.lookup().addresses().stream()
                .sorted(Comparator.comparing(MemberAddress::canonical))
                .toList();
        List<ClusterMember> blank = new ArrayList<>();
        List<Hello> members = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        for (String http : wanted) {
            if (MemberAddress.same(http, self.http())) {
                blank.add(self);
                continue;
            }
            try {
                Hello hello = greet(http);
                if (hello.isMember()) {
                    members.add(hello);
                } else {
                    check(hello, blank);
                    blank.add(hello.self());
                }
            } catch (IOException e) {
                unreachable.add(http + " (" + e.getMessage() + ")");
            }
        }
        if (!members.isEmpty()) {
            KnownMembers found = mostCommon(members);
            membership.learn(found.index(), found.members());
            return Optional.of(membership.members());
        }
        String obstacle = obstacle(unreachable);
        if (obstacle.isEmpty()) {
            membership.learn(0, blank);
            LOG.info("Raft group formed: cluster={} members={}", cluster, blank);
            return Optional.of(membership.members());
        }
        if (!obstacle.equals(waitingFor)) {
            waitingFor = obstacle;
            LOG.info("the group is not formed yet; waiting for {}", obstacle);
        }
        return Optional.empty();
    }

    private Hello greet(String http) throws IOException {
        String raft = raftAddress(http);
        try {
            return hello(raft);
        } catch (RaftPortClient.Unreached e) {
            String cause = e.getCause() instanceof UnknownHostException
                    ? "unknown host"
                    : "Raft port " + HostPort.of(raft).port() + ": " + e.getMessage();
            throw new IOException(cause, e);
        }
    }

    /**
     * Returns the list that has most of the answering members: one of them may be left over from an earlier cluster. Of
     * equals the shortest wins, because it is nearest to a majority, like that of a forced cluster.
     */
    private static KnownMembers mostCommon(List<Hello> members) {
        return Collections.max(
                members.stream().map(Hello::known).toList(),
                Comparator.comparingLong((KnownMembers list) -> members.stream()
                                .filter(member -> list.has(member.self().id()))
                                .count())
                        .thenComparingInt(list -> -list.members().size()));
    }

    private void check(Hello hello, List<ClusterMember> others) throws IOException {
        if (others.stream().anyMatch(each -> each.id().equals(hello.self().id()))
                || hello.self().id().equals(self.id())) {
            throw new IOException("it is the node " + hello.self() + ", which has another address in the list");
        }
        if (!hello.known().members().isEmpty()) {
            throw new IOException("it knows the members " + hello.known().members() + " and is not one of them");
        }
        if (hello.wanted().isEmpty()) {
            throw new IOException("it has only just started");
        }
        if (!MemberAddress.canonical(hello.wanted()).equals(MemberAddress.canonical(wanted))) {
            throw new IOException("its own list is " + hello.wanted());
        }
    }

    /** Describes why this node cannot form the group yet; empty if it can. */
    private String obstacle(List<String> unreachable) {
        if (wanted.size() < group.lookup().foundingSize()) {
            return group.lookup().foundingSize() + " addresses from "
                    + group.lookup().describe() + "; there are " + wanted.size();
        }
        if (!MemberAddress.isAmong(self.http(), wanted)) {
            return "this node's own address " + self.http() + " in "
                    + group.lookup().describe() + ", which has " + wanted;
        }
        if (group.statefulSet() && LATER_POD.matcher(wanted.get(0)).matches()) {
            // Added pods would otherwise form a second cluster while the first ones are being rescheduled.
            return "pod 0 in " + group.lookup().describe() + ", which has " + wanted;
        }
        if (!unreachable.isEmpty()) {
            return String.join(", ", unreachable);
        }
        return MemberAddress.same(wanted.get(0), self.http()) ? "" : wanted.get(0) + " to form the group";
    }

    /**
     * Fetches the member list from all known addresses. The request also announces this node's addresses.
     *
     * @return false if the known cluster seems to exist no longer: every address answered and none is a member, or more
     *     belong to another cluster than to this one
     */
    boolean fetchMembers() {
        int members = 0;
        int others = 0;
        boolean allAnswered = true;
        for (String address : addresses()) {
            try {
                if (fetchMembers(address)) {
                    members++;
                }
            } catch (RaftPortClient.ForeignNode e) {
                others++;
            } catch (IOException e) {
                allAnswered = false;
                LOG.debug("no answer from {}", address, e);
            }
        }
        return (members > 0 || !allAnswered) && members >= others;
    }

    /** Fetches the member list from one node; returns whether that is a member. Thread-safe. */
    boolean fetchMembers(String address) throws IOException {
        Hello hello = hello(address);
        if (hello.isMember()) {
            membership.learnAnyway(hello.known().index(), hello.known().members());
        }
        return hello.isMember();
    }

    /** Asks each member in turn to admit this node or update its addresses; returns whether the leader did. */
    boolean join() {
        byte[] request = RaftPortMessages.encode(self);
        for (String address : addresses()) {
            try {
                clients.to(address).call(RaftPortMessages.JOIN, request, CHANGE_MILLIS);
                return true;
            } catch (IOException e) {
                LOG.debug("join request failed at {}", address, e);
            }
        }
        return false;
    }

    /** Returns the known and the presumed Raft addresses of the other members. */
    private Set<String> addresses() {
        Set<String> addresses = new LinkedHashSet<>();
        membership.members().forEach(member -> {
            if (!member.id().equals(self.id())) {
                addresses.add(MemberAddress.canonical(member.raft()));
            }
        });
        group.lookup().addresses().forEach(http -> addresses.add(MemberAddress.canonical(raftAddress(http))));
        addresses.remove(MemberAddress.canonical(self.raft()));
        return addresses;
    }

    Hello hello(String address) throws IOException {
        return hello(clients.to(address), self);
    }

    static Hello hello(RaftPortClient callee, ClusterMember caller) throws IOException {
        return RaftPortMessages.hello(
                callee.call(RaftPortMessages.HELLO, RaftPortMessages.encode(caller), HELLO_MILLIS));
    }

    /**
     * Returns a member's commit index; empty unless it leads a majority.
     *
     * @param exact see {@link RaftMember#leaderCommit}
     */
    OptionalLong commitIndex(String address, boolean exact) throws IOException {
        Outcome outcome = RaftPortMessages.outcomes(
                        clients.to(address).call(RaftPortMessages.COMMIT_INDEX, new byte[exact ? 1 : 0], HELLO_MILLIS))
                .get(0);
        if (!outcome.code().isEmpty()) {
            return OptionalLong.empty();
        }
        if (!outcome.message().isEmpty()) {
            slowLeader = new SlowDisk(outcome.message(), nanos.getAsLong());
        }
        return OptionalLong.of(outcome.index());
    }

    /** Describes this member's disk if it is slow; otherwise empty. Thread-safe. */
    String ownSlowDisk(@Nullable RaftMember local) {
        Duration lag = local == null ? Duration.ZERO : local.syncs().lag();
        return lag.compareTo(SyncLag.SLOW) < 0
                ? ""
                : Refusal.DISK_OF + self.http() + " is too slow: the Raft log has waited " + lag.toMillis()
                        + " ms for a sync";
    }

    /** Describes the disk, this member's or the leader's, that has held up a write which times out now; empty if none has. */
    String slowDisk(@Nullable RaftMember local) {
        SlowDisk leader = slowLeader;
        return leader != null && nanos.getAsLong() - leader.heardNanos() < Forwarding.TIMEOUT.toNanos()
                ? leader.description()
                : ownSlowDisk(local);
    }

    Status status(String address) throws IOException {
        return RaftPortMessages.status(clients.to(address).call(RaftPortMessages.STATUS, new byte[0], HELLO_MILLIS));
    }

    /** Returns a member's status; empty if it does not answer. Thread-safe. */
    Optional<Status> tryStatus(ClusterMember member) {
        try {
            return Optional.of(status(member.raft()));
        } catch (IOException e) {
            LOG.debug("no answer from {}", member, e);
            return Optional.empty();
        }
    }

    /** Calls {@code entries} only once the leader is reached. */
    List<Outcome> propose(String leader, int extraMillis, Supplier<List<byte[]>> entries) throws IOException {
        return RaftPortMessages.outcomes(clients.to(leader)
                .callOnce(
                        RaftPortMessages.PROPOSE,
                        () -> RaftPortMessages.encodeEntries(entries.get()),
                        PROPOSE_MILLIS + extraMillis));
    }

    /** Sends a membership change to the leader. */
    Outcome change(String leader, int kind, byte[] request) throws IOException {
        return RaftPortMessages.outcomes(clients.to(leader).callOnce(kind, () -> request, CHANGE_MILLIS))
                .get(0);
    }

    @Override
    public void close() throws IOException {
        clients.close();
    }
}
