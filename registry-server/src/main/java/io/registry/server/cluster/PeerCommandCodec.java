package io.registry.server.cluster;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.server.codec.Codec;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.MessageReader;
import io.registry.server.codec.MessageWriter;
import io.registry.server.core.event.Origin;
import io.registry.server.core.persistent.ValueCodecs;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Encodes commands and replies between members as defined in {@code forward.proto}. Thread-safe. */
public final class PeerCommandCodec {

    private static final int KIND_REGISTER = 0;
    private static final int KIND_DEREGISTER = 1;
    private static final int KIND_BEAT = 2;
    private static final int KIND_DIGEST = 3;
    private static final int KIND_AWAIT_SUBSCRIBERS = 4;
    private static final int KIND_LOAD = 5;
    private static final int KIND_SHED = 6;
    private static final int KIND_RECORDS = 7;
    private static final int KIND_ASK_AGAIN = 8;
    private static final int KIND_LIST_SUBSCRIPTIONS = 9;
    private static final int KIND_PROBLEMS = 10;
    private static final int KIND_READS_CONFIG = 11;

    private static final Codec<PeerCommand> COMMAND =
            new Codec<>("Command", PeerCommandCodec::write, PeerCommandCodec::read);

    private static final Codec<ServiceDigest> SERVICE_DIGEST = new Codec<>(
            "ServiceDigest",
            (out, digest) -> {
                out.string(1, digest.hex());
                out.int64(2, digest.instances());
                out.int64(3, digest.publishers());
            },
            in -> new ServiceDigest(in.string(1), in.int32(2), in.int32(3)));

    private static final Codec<PeerCommand.AwaitSubscribers> AWAIT_SUBSCRIBERS = new Codec<>(
            "AwaitSubscribers",
            (out, command) -> {
                out.message(1, ValueCodecs.SERVICE_KEY, command.service());
                out.string(2, command.writer().value());
                out.int64(3, command.contentTime());
                out.int64(4, command.timeout().toMillis());
            },
            in -> new PeerCommand.AwaitSubscribers(
                    in.message(1, ValueCodecs.SERVICE_KEY),
                    writer(in.string(2)),
                    in.int64(3),
                    Duration.ofMillis(in.int64(4))));

    private static final Codec<Origin> ORIGIN = new Codec<>(
            "Origin",
            (out, origin) -> {
                out.int64(1, origin.protocol().number());
                out.string(2, origin.address());
                out.string(3, origin.user() == null ? "" : origin.user());
                out.string(4, origin.via() == null ? "" : origin.via().value());
            },
            PeerCommandCodec::origin);

    private static final Codec<SubscriberAcks> SUBSCRIBER_ACKS = new Codec<>(
            "SubscribersSeen",
            (out, acks) -> {
                out.int64(1, acks.subscribers());
                out.int64(2, acks.missingCount());
                out.repeatedBytes(
                        3, acks.missing().stream().map(PeerCommandCodec::utf8).toList());
            },
            in -> new SubscriberAcks(
                    in.int32(1),
                    in.int32(2),
                    in.repeatedBytes(3).stream()
                            .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                            .toList()));

    private static final Codec<MemberLoad> MEMBER_LOAD = new Codec<>(
            "MemberLoad",
            (out, load) -> {
                out.bool(1, load.serving());
                out.int64(2, load.clients());
                out.float64(3, load.systemLoad());
                out.float64(4, load.cpu());
            },
            in -> new MemberLoad(in.bool(1), in.int32(2), in.float64(3), in.float64(4)));

    private static final Codec<Problem> PROBLEM = new Codec<>(
            "Problem",
            (out, problem) -> {
                out.string(1, problem.kind().externalName());
                out.string(2, problem.severity().word());
                out.string(3, problem.subject());
                out.string(4, problem.text());
                out.string(5, problem.advice());
                out.int64(6, problem.sinceMillis());
            },
            in -> new Problem(
                    Problem.Kind.of(in.string(1)),
                    Problem.Severity.of(in.string(2)),
                    in.string(3),
                    in.string(4),
                    in.string(5),
                    in.int64(6)));

    private static final Codec<PeerReply> REPLY = new Codec<>(
            "Reply",
            (out, reply) -> {
                out.string(1, reply.refusal());
                out.string(2, reply.message());
                out.int64(3, reply.contentTime());
                out.int64(4, reply.renewedTime());
                out.int64(5, reply.code());
                out.int64(6, reply.intervalMillis());
                out.bool(7, reply.light());
                out.optionalMessage(8, SERVICE_DIGEST, reply.digest());
                out.optionalMessage(9, SUBSCRIBER_ACKS, reply.acks());
                out.optionalMessage(10, MEMBER_LOAD, reply.load());
                out.optionalMessage(11, ServiceRecordsCodec.SERVICE_RECORDS, reply.records());
                out.int64(12, reply.asked());
                out.optionalMessage(13, SubscriptionCodec.SUBSCRIPTIONS, reply.subscriptions());
                out.messages(14, PROBLEM, reply.problems());
            },
            in -> new PeerReply(
                    in.string(1),
                    in.string(2),
                    in.int64(3),
                    in.int64(4),
                    in.int32(5),
                    in.int64(6),
                    in.bool(7),
                    in.optionalMessage(8, SERVICE_DIGEST),
                    in.optionalMessage(9, SUBSCRIBER_ACKS),
                    in.optionalMessage(10, MEMBER_LOAD),
                    in.optionalMessage(11, ServiceRecordsCodec.SERVICE_RECORDS),
                    in.int32(12),
                    in.optionalMessage(13, SubscriptionCodec.SUBSCRIPTIONS),
                    in.messages(14, PROBLEM)));

    private PeerCommandCodec() {}

    public static byte[] encode(PeerCommand command) {
        return MessageWriter.write(COMMAND, command);
    }

    /** Decodes a command; throws {@link DecodeException} if it is malformed or of an unknown kind. */
    public static PeerCommand command(byte[] bytes) {
        return MessageReader.readKnown(ByteBuffer.wrap(bytes), COMMAND);
    }

    public static byte[] encode(PeerReply reply) {
        return MessageWriter.write(REPLY, reply);
    }

    /** Decodes a reply; throws {@link DecodeException} if it is malformed. */
    public static PeerReply reply(byte[] bytes) {
        return MessageReader.readKnown(ByteBuffer.wrap(bytes), REPLY);
    }

    /**
     * Decodes a successful reply.
     *
     * @throws RegistryException {@code UNREACHABLE} if the reply is malformed or a rejection, whose message it then
     *     carries
     */
    public static PeerReply carriedOut(byte[] bytes) {
        PeerReply reply;
        try {
            reply = reply(bytes);
        } catch (DecodeException e) {
            throw new RegistryException(ErrorCode.UNREACHABLE, "reply: " + e.getMessage());
        }
        if (!reply.refusal().isEmpty()) {
            throw new RegistryException(ErrorCode.UNREACHABLE, reply.message());
        }
        return reply;
    }

    private static void write(MessageWriter out, PeerCommand command) {
        command.to(new Writing(out));
    }

    /** Writes the fields of each kind, and returns the writer. */
    private record Writing(MessageWriter out) implements PeerCommand.Handler<MessageWriter> {

        @Override
        public MessageWriter instance(PeerCommand.OfInstance command) {
            Instance instance = null;
            int kind = KIND_DEREGISTER;
            if (command instanceof PeerCommand.Register register) {
                instance = register.instance();
                kind = KIND_REGISTER;
            } else if (command instanceof PeerCommand.Heartbeat beat) {
                instance = beat.full();
                kind = KIND_BEAT;
            }
            out.int64(1, kind);
            out.message(2, ValueCodecs.SERVICE_KEY, command.service());
            out.string(3, command.ip());
            out.int64(4, command.port());
            out.optionalMessage(5, ValueCodecs.INSTANCE, instance);
            out.message(10, ORIGIN, command.origin());
            return out;
        }

        @Override
        public MessageWriter digest(PeerCommand.Digest command) {
            out.int64(1, KIND_DIGEST);
            out.message(2, ValueCodecs.SERVICE_KEY, command.service());
            return out;
        }

        @Override
        public MessageWriter awaitSubscribers(PeerCommand.AwaitSubscribers command) {
            out.int64(1, KIND_AWAIT_SUBSCRIBERS);
            out.message(6, AWAIT_SUBSCRIBERS, command);
            return out;
        }

        @Override
        public MessageWriter load(PeerCommand.Load command) {
            out.int64(1, KIND_LOAD);
            return out;
        }

        @Override
        public MessageWriter shed(PeerCommand.Drain command) {
            out.int64(1, KIND_SHED);
            out.int64(7, command.keep());
            return out;
        }

        @Override
        public MessageWriter records(PeerCommand.Records command) {
            out.int64(1, KIND_RECORDS);
            out.message(2, ValueCodecs.SERVICE_KEY, command.service());
            out.repeatedFixed64(9, command.wanted().words());
            return out;
        }

        @Override
        public MessageWriter askAgain(PeerCommand.AskAgain command) {
            out.int64(1, KIND_ASK_AGAIN);
            out.repeatedFixed64(9, command.buckets().words());
            return out;
        }

        @Override
        public MessageWriter listSubscriptions(PeerCommand.ListSubscriptions command) {
            out.int64(1, KIND_LIST_SUBSCRIPTIONS);
            out.message(11, SubscriptionCodec.LIST_SUBSCRIPTIONS, command);
            return out;
        }

        @Override
        public MessageWriter readsConfig(PeerCommand.ReadsConfig command) {
            out.int64(1, KIND_READS_CONFIG);
            return out;
        }

        @Override
        public MessageWriter problems(PeerCommand.Problems command) {
            out.int64(1, KIND_PROBLEMS);
            return out;
        }
    }

    private static PeerCommand read(MessageReader in) {
        int kind = in.int32(1);
        ServiceKey service = in.optionalMessage(2, ValueCodecs.SERVICE_KEY);
        String ip = in.string(3);
        int port = in.int32(4);
        Instance instance = in.optionalMessage(5, ValueCodecs.INSTANCE);
        PeerCommand.AwaitSubscribers await = in.optionalMessage(6, AWAIT_SUBSCRIBERS);
        int keep = in.int32(7);
        long[] buckets = in.repeatedFixed64(9);
        Origin given = in.optionalMessage(10, ORIGIN);
        PeerCommand.ListSubscriptions list = in.optionalMessage(11, SubscriptionCodec.LIST_SUBSCRIPTIONS);
        // Older versions send no origin.
        Origin origin = given == null ? Origin.of(Origin.Protocol.HTTP, "") : given;
        return switch (kind) {
            case KIND_REGISTER -> new PeerCommand.Register(origin, required(2, service), required(5, instance));
            case KIND_DEREGISTER -> new PeerCommand.Deregister(origin, required(2, service), ip, port);
            case KIND_BEAT -> new PeerCommand.Heartbeat(origin, required(2, service), ip, port, instance);
            case KIND_DIGEST -> new PeerCommand.Digest(required(2, service));
            case KIND_AWAIT_SUBSCRIBERS -> required(6, await);
            case KIND_LOAD -> new PeerCommand.Load();
            case KIND_SHED -> new PeerCommand.Drain(keep);
            case KIND_RECORDS -> new PeerCommand.Records(required(2, service), ServiceRecordsCodec.buckets(buckets));
            case KIND_ASK_AGAIN -> new PeerCommand.AskAgain(ServiceRecordsCodec.buckets(buckets));
            case KIND_LIST_SUBSCRIPTIONS -> required(11, list);
            case KIND_PROBLEMS -> new PeerCommand.Problems();
            case KIND_READS_CONFIG -> new PeerCommand.ReadsConfig();
            default ->
                throw new DecodeException("kind of command: " + kind + " (expected: one that this server knows)");
        };
    }

    private static Origin origin(MessageReader in) {
        Origin.Protocol protocol = Origin.Protocol.of(in.int32(1));
        String address = in.string(2);
        String user = in.string(3);
        String via = in.string(4);
        return new Origin(protocol, address, user.isEmpty() ? null : user, via.isEmpty() ? null : new NodeId(via));
    }

    private static ClientId writer(String id) {
        if (id.isEmpty()) {
            throw new DecodeException("writer: empty (expected: the id of a client)");
        }
        return new ClientId(id);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static <T> T required(int field, @Nullable T value) {
        if (value == null) {
            throw new DecodeException("field " + field + ": missing (expected: for this kind of command)");
        }
        return value;
    }
}
