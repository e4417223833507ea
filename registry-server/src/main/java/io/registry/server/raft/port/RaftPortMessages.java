package io.registry.server.raft.port;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.registry.api.error.RegistryException;
import io.registry.distro.model.NodeId;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.Messages;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.core.model.Fault;
import io.registry.server.schema.PeerProto;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The messages of {@code peer.proto}, which share the Raft port with those of Ratis. Unknown fields are rejected. */
public final class RaftPortMessages {

    /** Request types; the first four carry Ratis messages. */
    public static final int VOTE = 1;

    public static final int APPEND = 2;
    public static final int INSTALL_SNAPSHOT = 3;
    public static final int START_ELECTION = 4;

    /** Requests a node's identity and member list. */
    public static final int HELLO = 5;

    /** Appends entries to the Raft log. */
    public static final int PROPOSE = 6;

    /** Replaces the member that had the caller's address, or updates the caller's addresses. */
    public static final int JOIN = 7;

    /** Adds the node at an address. */
    public static final int ADD = 8;

    /** Removes a member by address or id. */
    public static final int REMOVE = 9;

    /**
     * Requests the commit index as an {@link Outcome}, which only a leader in contact with a majority gives. With any
     * content, the majority must confirm it anew. A leader whose disk is slow says so in the message.
     */
    public static final int COMMIT_INDEX = 10;

    /** Requests a node's {@link Status}. */
    public static final int STATUS = 11;

    /** Exchanges {@link Introduction}s. Begins each connection, and is repeated when the caller's has changed. */
    public static final int INTRODUCE = 12;

    /**
     * The response to {@link #STATUS}.
     *
     * @param featureLevel the highest that the node supports
     * @param hasRoom whether its disk has room for writes
     * @param historyRoom see {@code DiskBudget.lastingHistoryMax}
     * @param stopping whether it is a pod that has begun to stop
     * @param waiting whether it is a pod that puts off its stop for the majority
     * @param starting whether its state has not caught up
     * @param followers see {@code RaftMember.followers}
     */
    public record Status(
            int featureLevel,
            boolean hasRoom,
            long historyRoom,
            boolean stopping,
            boolean waiting,
            boolean starting,
            List<String> followers) {}

    /**
     * The response to {@link #HELLO}.
     *
     * @param known the node's member list; empty if it has no group yet
     * @param committed its commit index
     * @param wanted the HTTP addresses with which it would form a group
     */
    public record Hello(ClusterMember self, KnownMembers known, long committed, List<String> wanted) {

        /** A node that waits to join, or was removed, only repeats a list that it was once told. */
        public boolean isMember() {
            return known.has(self.id());
        }
    }

    /**
     * The result of a proposal or membership change.
     *
     * @param index the entry's Raft log index; 0 on failure
     * @param code the name of an error code; empty on success
     * @param notTaken whether the request certainly had no effect, so that a retry is safe
     */
    public record Outcome(long index, String code, String message, String fault, boolean notTaken) {

        public static Outcome done(long index) {
            return new Outcome(index, "", "", "", false);
        }

        public static Outcome refused(RegistryException refusal) {
            String message = String.valueOf(refusal.getMessage());
            return new Outcome(0, refusal.code().name(), message, Fault.of(refusal), Refusal.isNotTaken(refusal));
        }
    }

    static final String UNINTRODUCED =
            "a server that does not name its cluster (expected: one that does; upgrade all members to 2.0.0 first)";

    private RaftPortMessages() {}

    public static byte[] encode(ClusterMember member) {
        return toMessage(member).toByteArray();
    }

    public static ClusterMember member(byte[] bytes) throws IOException {
        return fromMessage(parse(PeerProto.Member.parser(), bytes));
    }

    public static byte[] encode(Hello hello) {
        return PeerProto.Hello.newBuilder()
                .setSelf(toMessage(hello.self()))
                .addAllMembers(hello.known().members().stream()
                        .map(RaftPortMessages::toMessage)
                        .toList())
                .setCommitted(hello.committed())
                .setMembersIndex(hello.known().index())
                .setLeft(hello.known().left())
                .addAllWanted(hello.wanted())
                .build()
                .toByteArray();
    }

    public static Hello hello(byte[] bytes) throws IOException {
        PeerProto.Hello hello = parse(PeerProto.Hello.parser(), bytes);
        List<ClusterMember> members = new ArrayList<>();
        for (PeerProto.Member member : hello.getMembersList()) {
            members.add(fromMessage(member));
        }
        KnownMembers known = new KnownMembers(hello.getMembersIndex(), members, hello.getLeft());
        return new Hello(fromMessage(hello.getSelf()), known, hello.getCommitted(), List.copyOf(hello.getWantedList()));
    }

    public static byte[] encode(Status status) {
        return PeerProto.Status.newBuilder()
                .setFeatureLevel(status.featureLevel())
                .setHasRoom(status.hasRoom())
                .setHistoryRoom(status.historyRoom())
                .setStopping(status.stopping())
                .setWaiting(status.waiting())
                .setStarting(status.starting())
                .addAllFollower(status.followers())
                .build()
                .toByteArray();
    }

    /** Skips unknown fields, because members of different versions compare themselves by this message. */
    public static Status status(byte[] bytes) throws IOException {
        PeerProto.Status status = PeerProto.Status.parseFrom(bytes);
        return new Status(
                status.getFeatureLevel(),
                status.getHasRoom(),
                status.getHistoryRoom(),
                status.getStopping(),
                status.getWaiting(),
                status.getStarting(),
                List.copyOf(status.getFollowerList()));
    }

    static byte[] encode(Introduction node) {
        return PeerProto.Introduction.newBuilder()
                .setHttp(node.http())
                .setClusterId(node.clusterId())
                .addAllMember(node.members().stream().map(NodeId::value).toList())
                .addAllTerm(node.lineage().terms().stream()
                        .map(term -> PeerProto.Term.newBuilder()
                                .setNumber(term.number())
                                .setFirst(term.first())
                                .setLast(term.last())
                                .setProposer(term.proposer())
                                .build())
                        .toList())
                .build()
                .toByteArray();
    }

    /** Skips unknown fields, like {@link #status}. */
    static Introduction introduction(byte[] bytes) throws IOException {
        PeerProto.Introduction node = PeerProto.Introduction.parseFrom(bytes);
        if (node.getMemberList().contains("")) {
            throw new IOException("member without an id (expected: its id)");
        }
        return new Introduction(
                node.getHttp(),
                node.getClusterId(),
                node.getMemberList().stream().map(NodeId::new).toList(),
                new Lineage(node.getTermList().stream()
                        .map(term ->
                                new Lineage.Term(term.getNumber(), term.getFirst(), term.getLast(), term.getProposer()))
                        .toList()));
    }

    public static byte[] encodeEntries(List<byte[]> entries) {
        var out = PeerProto.Entries.newBuilder();
        entries.forEach(entry -> out.addEntry(UnsafeByteOperations.unsafeWrap(entry)));
        return out.build().toByteArray();
    }

    public static List<byte[]> entries(byte[] bytes) throws IOException {
        return parse(PeerProto.Entries.parser(), bytes).getEntryList().stream()
                .map(ByteString::toByteArray)
                .toList();
    }

    public static byte[] encodeOutcomes(List<Outcome> outcomes) {
        var out = PeerProto.Outcomes.newBuilder();
        for (Outcome outcome : outcomes) {
            var message = PeerProto.Outcome.newBuilder()
                    .setIndex(outcome.index())
                    .setCode(outcome.code())
                    .setMessage(outcome.message())
                    .setNotTaken(outcome.notTaken());
            out.addOutcome(outcome.fault().isEmpty() ? message : message.setFault(outcome.fault()));
        }
        return out.build().toByteArray();
    }

    public static List<Outcome> outcomes(byte[] bytes) throws IOException {
        return parse(PeerProto.Outcomes.parser(), bytes).getOutcomeList().stream()
                .map(each -> new Outcome(
                        each.getIndex(), each.getCode(), each.getMessage(), each.getFault(), each.getNotTaken()))
                .toList();
    }

    private static PeerProto.Member toMessage(ClusterMember member) {
        return PeerProto.Member.newBuilder()
                .setId(member.id().value())
                .setRaft(member.raft())
                .setHttp(member.http())
                .setCluster(member.cluster())
                .build();
    }

    private static ClusterMember fromMessage(PeerProto.Member member) throws IOException {
        if (member.getId().isEmpty()) {
            throw new IOException("member without an id (expected: its id)");
        }
        return new ClusterMember(new NodeId(member.getId()), member.getHttp(), member.getCluster(), member.getRaft());
    }

    private static <M extends Message> M parse(Parser<M> parser, byte[] bytes) throws IOException {
        try {
            return Messages.parseStrictly(parser, ByteBuffer.wrap(bytes));
        } catch (DecodeException e) {
            throw new IOException(e.getMessage() + "; the other member may be of another version", e);
        }
    }
}
