package io.registry.server.raft;

import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.member.MemberAddress;
import io.registry.server.net.MemberHosts;
import io.registry.server.raft.disk.UnusableLogException;
import io.registry.server.raft.port.ForeignNodes;
import io.registry.server.raft.port.KnownMembers;
import io.registry.server.raft.port.RaftPortClients;
import io.registry.server.raft.port.RaftPortMessages.Hello;
import io.registry.server.raft.port.Refusal;
import io.registry.server.storage.LogMark;
import io.registry.server.storage.NodeIdentity;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a node whose id another running process has, as after a virtual machine was cloned. Only an answer with this id
 * counts: whatever else is at an address, the member may have moved away from it. The finding is stored, since a
 * supervisor starts the clone again and again, until the original happens not to answer. It also ends a new node that
 * has only a running member's address, as after its settings were copied.
 *
 * <p>It greets as a node without a cluster and under a new id. Every release answers that, and learns no address from it.
 *
 * <p>A clone ends itself, before it opens a port. The others cannot tell it from a member that has moved, and would
 * refuse the original once they had seen its later generation.
 *
 * <p>A copy of the files is detected because the file {@code lock} has another inode number. A clone of a disk keeps
 * that number, and so needs this check.
 *
 * <p>The line {@code clone-of} in {@code node.properties} holds the finding, and no setting clears it.
 *
 * <p><b>Threading</b>: thread-safe; blocks.
 */
final class CloneCheck {

    private static final Logger LOG = LoggerFactory.getLogger(CloneCheck.class);

    /** Bounds a round of greetings, even if a name lookup hangs. */
    private static final int ROUND_SECONDS = 10;

    private final RaftConfig config;
    private final GroupConfig group;
    private final LogMark mark;
    private final MemberHosts hosts;
    private final ExecutorService threads;
    private final LongSupplier nanos;

    CloneCheck(
            RaftConfig config,
            GroupConfig group,
            LogMark mark,
            MemberHosts hosts,
            ExecutorService threads,
            LongSupplier nanos) {
        this.config = config;
        this.group = group;
        this.mark = mark;
        this.hosts = hosts;
        this.threads = threads;
        this.nanos = nanos;
    }

    /**
     * Looks for the original at the stored address, at the advertised one, and where the other members know it. Call
     * before any port opens: this node cannot answer itself then, and no member has seen its generation.
     */
    void beforeStart(KnownMembers stored) throws IOException {
        if (!stored.has(config.self().id())) {
            return;
        }
        Set<String> asked = new HashSet<>(List.of(config.self().raft()));
        stored.members().forEach(member -> asked.add(member.raft()));
        List<Hello> answers = greet(asked, stored);
        refuse(answers);
        Set<String> later = new HashSet<>();
        answers.forEach(answer -> later.addAll(ownAddresses(answer.known())));
        later.removeAll(asked);
        refuse(greet(later, stored));
    }

    /** Call before replacing the committed address. It finds a twin that did not answer at the start. */
    void beforeMove(KnownMembers committed) throws IOException {
        // The former address may lead to this node.
        refuse(greet(ownAddresses(committed), committed).stream()
                .filter(answer -> !answer.self().equals(config.self()))
                .toList());
    }

    /** Call before joining under a new id. A member that has this node's address can only be replaced once it is gone. */
    void beforeJoin(KnownMembers committed) throws IOException {
        List<String> asked = committed.members().stream()
                .filter(this::hasOwnAddress)
                .map(ClusterMember::raft)
                .toList();
        if (asked.isEmpty()) {
            return;
        }
        for (Hello answer : greet(asked, committed)) {
            ClusterMember other = answer.self();
            // The address may lead to this node, or through an outdated name to a member that advertises another.
            if (committed.has(other.id()) && hasOwnAddress(other)) {
                throw new UnusableLogException("registry.cluster.advertise: "
                        + config.self().http() + ", where another server runs as the member " + other.id()
                        + " (expected: this server's own address; to replace that member, stop it first)");
            }
        }
    }

    private boolean hasOwnAddress(ClusterMember other) {
        ClusterMember self = config.self();
        return !other.id().equals(self.id())
                && (MemberAddress.same(other.http(), self.http()) || MemberAddress.same(other.raft(), self.raft()));
    }

    private List<String> ownAddresses(KnownMembers known) {
        return known.members().stream()
                .filter(member -> member.id().equals(config.self().id()))
                .map(ClusterMember::raft)
                .toList();
    }

    private void refuse(List<Hello> answers) throws UnusableLogException {
        ClusterMember self = config.self();
        for (Hello answer : answers) {
            if (answer.self().id().equals(self.id())) {
                String here = answer.self().http().equals(self.http())
                        ? "which advertises that address too and has its Raft port at "
                                + group.listen().getHostString() + ":"
                                + group.listen().getPort()
                        : "at " + self.http();
                try {
                    mark.markAsClone(answer.self().http());
                } catch (IOException e) {
                    LOG.warn(
                            "cannot mark the data directory as a clone; do not start it again: cause={}", e.toString());
                }
                throw new UnusableLogException("registry.data-dir: the member " + self.id() + " already runs at "
                        + answer.self().http() + ", and this server, " + here + ", has a clone of its data directory"
                        + " (expected: " + NodeIdentity.CLONE_REMEDY + ")");
            }
        }
    }

    private List<Hello> greet(Collection<String> addresses, KnownMembers known) throws IOException {
        ClusterMember self = config.self();
        ClusterMember stranger = new ClusterMember(NodeIdentity.newId(), self.http(), self.cluster(), self.raft());
        ForeignNodes blank = new ForeignNodes(stranger, () -> KnownMembers.NOTHING, nanos);
        try (RaftPortClients clients = new RaftPortClients(hosts, group.secret(), group.tls(), blank)) {
            List<Callable<Optional<Hello>>> greetings = new ArrayList<>();
            for (String address : addresses) {
                boolean ofAnother = known.members().stream()
                        .anyMatch(member ->
                                member.raft().equals(address) && !member.id().equals(self.id()));
                greetings.add(() -> greet(clients, stranger, address, !ofAnother));
            }
            List<Hello> answers = new ArrayList<>();
            for (Future<Optional<Hello>> greeting : threads.invokeAll(greetings, ROUND_SECONDS, TimeUnit.SECONDS)) {
                if (!greeting.isCancelled()) {
                    greeting.get().ifPresent(answers::add);
                }
            }
            return answers;
        } catch (ExecutionException e) {
            throw new IOException("cannot greet the members", Refusal.root(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while greeting the members");
        }
    }

    /** {@code again} is whether to repeat after a timeout: a process's first handshake is slow on a busy machine. */
    private static Optional<Hello> greet(RaftPortClients clients, ClusterMember as, String address, boolean again) {
        try {
            return Optional.of(Group.hello(clients.to(address), as));
        } catch (IOException e) {
            LOG.debug("no answer from {}", address, e);
            return again && Refusal.root(e) instanceof SocketTimeoutException
                    ? greet(clients, as, address, false)
                    : Optional.empty();
        }
    }
}
