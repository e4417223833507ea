package io.registry.server.core.member;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.Messages;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.Fault;
import io.registry.server.core.persistent.NamingStorage;
import io.registry.server.schema.ForwardProto;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Encodes commands and replies between members as defined in {@code forward.proto}. Thread-safe. */
final class PeerCommandCodec {

    private static final int REGISTER = 0;
    private static final int DEREGISTER = 1;
    private static final int HEARTBEAT = 2;
    private static final int DIGEST = 3;
    private static final int AWAIT_SUBSCRIBERS = 4;
    private static final int LOAD = 5;
    private static final int MIGRATE_CLIENTS = 6;
    private static final int RECORDS = 7;
    private static final int RESYNC = 8;
    private static final int LIST_SUBSCRIPTIONS = 9;
    private static final int PROBLEMS = 10;
    // 11 and 12 were in use.
    private static final int INVOKE = 13;

    static final ReplyFormat<InstanceReply> INSTANCE_REPLY = new ReplyFormat<>(
            (reply, value) -> reply.setContentTime(value.contentTime())
                    .setRenewedTime(value.renewedTime())
                    .setCode(value.code())
                    .setIntervalMillis(value.intervalMillis())
                    .setLight(value.light()),
            reply -> new InstanceReply(
                    reply.getContentTime(),
                    reply.getRenewedTime(),
                    reply.getCode(),
                    reply.getIntervalMillis(),
                    reply.getLight()));
    static final ReplyFormat<ServiceDigest> DIGEST_REPLY = new ReplyFormat<>(
            (reply, digest) -> reply.setDigest(toMessage(digest)),
            reply -> fromMessage(required(reply.hasDigest(), reply.getDigest(), "a digest")));
    static final ReplyFormat<SubscriberAcks> ACKS_REPLY = new ReplyFormat<>(
            (reply, seen) -> reply.setSeen(toMessage(seen)),
            reply -> fromMessage(required(reply.hasSeen(), reply.getSeen(), "a count of acknowledgements")));
    static final ReplyFormat<MemberLoad> LOAD_REPLY = new ReplyFormat<>(
            (reply, load) -> reply.setLoad(toMessage(load)),
            reply -> fromMessage(required(reply.hasLoad(), reply.getLoad(), "a load")));
    static final ReplyFormat<ServiceRecords> RECORDS_REPLY = new ReplyFormat<>(
            (reply, records) -> reply.setRecords(toMessage(records)),
            reply -> fromMessage(required(reply.hasRecords(), reply.getRecords(), "a list of records")));
    static final ReplyFormat<Integer> COUNT_REPLY =
            new ReplyFormat<>(ForwardProto.Reply.Builder::setAsked, ForwardProto.Reply::getAsked);
    static final ReplyFormat<Subscriptions> SUBSCRIPTIONS_REPLY = new ReplyFormat<>(
            (reply, subscriptions) -> reply.setSubscriptions(toMessage(subscriptions)),
            reply -> fromMessage(
                    required(reply.hasSubscriptions(), reply.getSubscriptions(), "a list of subscriptions")));
    static final ReplyFormat<List<Problem>> PROBLEMS_REPLY = new ReplyFormat<>(
            (reply, problems) -> problems.forEach(problem -> reply.addProblem(toMessage(problem))),
            reply -> reply.getProblemList().stream()
                    .map(PeerCommandCodec::fromMessage)
                    .toList());

    /** Encodes and decodes the replies of one type. */
    static final class ReplyFormat<R> {

        private final BiConsumer<ForwardProto.Reply.Builder, R> writer;
        private final Function<ForwardProto.Reply, R> reader;

        private ReplyFormat(BiConsumer<ForwardProto.Reply.Builder, R> writer, Function<ForwardProto.Reply, R> reader) {
            this.writer = writer;
            this.reader = reader;
        }

        byte[] encode(R value) {
            var reply = ForwardProto.Reply.newBuilder();
            writer.accept(reply, value);
            return reply.build().toByteArray();
        }

        /** Throws {@link RegistryException} for a refusal, and {@link DecodeException} for a malformed reply. */
        R decode(byte[] bytes) {
            ForwardProto.Reply reply = Messages.parse(ForwardProto.Reply.parser(), ByteBuffer.wrap(bytes));
            if (!reply.getRefusal().isEmpty()) {
                throw Fault.restore(errorCode(reply.getRefusal()), reply.getMessage(), reply.getFault());
            }
            return reader.apply(reply);
        }
    }

    private PeerCommandCodec() {}

    static byte[] encode(PeerCommand command) {
        var out = ForwardProto.Command.newBuilder();
        if (command instanceof PeerCommand.OfInstance forwarded) {
            out.setService(NamingStorage.toMessage(forwarded.service()))
                    .setIp(forwarded.ip())
                    .setPort(forwarded.port())
                    .setEurekaId(forwarded.eurekaId())
                    .setOrigin(toMessage(forwarded.origin()));
        }
        if (command instanceof PeerCommand.Register register) {
            out.setKind(REGISTER).setInstance(NamingStorage.toMessage(register.instance()));
        } else if (command instanceof PeerCommand.Deregister) {
            out.setKind(DEREGISTER);
        } else if (command instanceof PeerCommand.Heartbeat heartbeat) {
            out.setKind(HEARTBEAT);
            if (heartbeat.full() != null) {
                out.setInstance(NamingStorage.toMessage(heartbeat.full()));
            }
        } else if (command instanceof PeerCommand.Digest digest) {
            out.setKind(DIGEST).setService(NamingStorage.toMessage(digest.service()));
        } else if (command instanceof PeerCommand.AwaitSubscribers await) {
            out.setKind(AWAIT_SUBSCRIBERS).setAwaitSubscribers(toMessage(await));
        } else if (command instanceof PeerCommand.Load) {
            out.setKind(LOAD);
        } else if (command instanceof PeerCommand.MigrateClients migrate) {
            out.setKind(MIGRATE_CLIENTS).setKeep(migrate.keep());
        } else if (command instanceof PeerCommand.Records records) {
            out.setKind(RECORDS)
                    .setService(NamingStorage.toMessage(records.service()))
                    .addAllBuckets(Messages.boxed(records.wanted().words()));
        } else if (command instanceof PeerCommand.Resync resync) {
            out.setKind(RESYNC).addAllBuckets(Messages.boxed(resync.buckets().words()));
        } else if (command instanceof PeerCommand.ListSubscriptions list) {
            out.setKind(LIST_SUBSCRIPTIONS).setListSubscriptions(toMessage(list));
        } else if (command instanceof PeerCommand.Problems) {
            out.setKind(PROBLEMS);
        } else if (command instanceof PeerCommand.Invoke invoke) {
            out.setKind(INVOKE).setFunction(invoke.name()).setArgument(invoke.json());
        } else {
            throw new IllegalStateException("no wire number for " + command.getClass());
        }
        return out.build().toByteArray();
    }

    /** Decodes a command; throws {@link DecodeException} if it is malformed or of an unknown kind. */
    static PeerCommand command(byte[] bytes) {
        ForwardProto.Command in = Messages.parse(ForwardProto.Command.parser(), ByteBuffer.wrap(bytes));
        return switch (in.getKind()) {
            case REGISTER -> new PeerCommand.Register(origin(in), service(in), instance(in));
            case DEREGISTER ->
                new PeerCommand.Deregister(origin(in), service(in), in.getIp(), in.getPort(), in.getEurekaId());
            case HEARTBEAT ->
                new PeerCommand.Heartbeat(
                        origin(in),
                        service(in),
                        in.getIp(),
                        in.getPort(),
                        in.hasInstance() ? instance(in) : null,
                        in.getEurekaId());
            case DIGEST -> new PeerCommand.Digest(service(in));
            case AWAIT_SUBSCRIBERS ->
                fromMessage(required(in.hasAwaitSubscribers(), in.getAwaitSubscribers(), "a write to await"));
            case LOAD -> new PeerCommand.Load();
            case MIGRATE_CLIENTS -> new PeerCommand.MigrateClients(in.getKeep());
            case RECORDS -> new PeerCommand.Records(service(in), buckets(in.getBucketsList()));
            case RESYNC -> new PeerCommand.Resync(buckets(in.getBucketsList()));
            case LIST_SUBSCRIPTIONS ->
                fromMessage(required(in.hasListSubscriptions(), in.getListSubscriptions(), "a filter"));
            case PROBLEMS -> new PeerCommand.Problems();
            case INVOKE -> new PeerCommand.Invoke(in.getFunction(), in.getArgument());
            default ->
                throw new DecodeException(
                        "kind of command: " + in.getKind() + " (expected: one that this server knows)");
        };
    }

    /** Returns the format of a reply that travels as text, as that to {@link PeerCommand.Invoke} does. */
    static <R> ReplyFormat<R> textReply(Function<R, String> write, Function<String, R> read) {
        return new ReplyFormat<>(
                (reply, value) -> reply.setMessage(write.apply(value)), reply -> read.apply(reply.getMessage()));
    }

    /** Encodes the reply that rejects a command of any kind. */
    static byte[] refusal(ErrorCode code, String message) {
        return refusal(code, message, "");
    }

    static byte[] refusal(ErrorCode code, String message, String fault) {
        return ForwardProto.Reply.newBuilder()
                .setRefusal(code.name())
                .setMessage(message)
                .setFault(fault)
                .build()
                .toByteArray();
    }

    private static ErrorCode errorCode(String name) {
        try {
            return ErrorCode.valueOf(name);
        } catch (IllegalArgumentException e) {
            // An error code that only a newer member knows.
            return ErrorCode.ILLEGAL_STATE;
        }
    }

    /** For the fields that only some kinds of command or reply require, which the schema cannot express. */
    private static <T> T required(boolean present, T field, String what) {
        if (!present) {
            throw new DecodeException("without " + what + " (expected: with one)");
        }
        return field;
    }

    private static ServiceKey service(ForwardProto.Command command) {
        return NamingStorage.fromMessage(required(command.hasService(), command.getService(), "a service"));
    }

    private static Instance instance(ForwardProto.Command command) {
        return NamingStorage.fromMessage(required(command.hasInstance(), command.getInstance(), "an instance"));
    }

    private static Origin origin(ForwardProto.Command command) {
        return fromMessage(command.getOrigin());
    }

    private static ForwardProto.Origin toMessage(Origin origin) {
        return ForwardProto.Origin.newBuilder()
                .setProtocol(origin.protocol().number())
                .setAddress(origin.address())
                .setUser(origin.user() == null ? "" : origin.user())
                .setVia(origin.via() == null ? "" : origin.via().value())
                .build();
    }

    private static Origin fromMessage(ForwardProto.Origin origin) {
        return new Origin(
                Origin.Protocol.of(origin.getProtocol()),
                origin.getAddress(),
                origin.getUser().isEmpty() ? null : origin.getUser(),
                origin.getVia().isEmpty() ? null : new NodeId(origin.getVia()));
    }

    private static ForwardProto.AwaitSubscribers toMessage(PeerCommand.AwaitSubscribers await) {
        return ForwardProto.AwaitSubscribers.newBuilder()
                .setService(NamingStorage.toMessage(await.service()))
                .setWriter(await.writer().value())
                .setContentTime(await.contentTime())
                .setTimeoutMillis(await.timeout().toMillis())
                .build();
    }

    private static PeerCommand.AwaitSubscribers fromMessage(ForwardProto.AwaitSubscribers await) {
        return new PeerCommand.AwaitSubscribers(
                NamingStorage.fromMessage(await.getService()),
                new ClientId(id(await.getWriter())),
                await.getContentTime(),
                Duration.ofMillis(await.getTimeoutMillis()));
    }

    private static ForwardProto.ListSubscriptions toMessage(PeerCommand.ListSubscriptions list) {
        SubscriptionFilter filter = list.filter();
        var out = ForwardProto.ListSubscriptions.newBuilder()
                .setClient(filter.client())
                .setPart(filter.part());
        if (filter.service() != null) {
            out.setService(NamingStorage.toMessage(filter.service()));
        }
        if (list.after() != null) {
            out.setAfter(toMessage(list.after()));
        }
        return out.build();
    }

    private static PeerCommand.ListSubscriptions fromMessage(ForwardProto.ListSubscriptions list) {
        ServiceKey service = list.hasService() ? NamingStorage.fromMessage(list.getService()) : null;
        return new PeerCommand.ListSubscriptions(
                new SubscriptionFilter(list.getClient(), service, list.getPart()),
                list.hasAfter() ? fromMessage(list.getAfter()) : null);
    }

    private static ForwardProto.Subscriptions toMessage(Subscriptions page) {
        return ForwardProto.Subscriptions.newBuilder()
                .addAllSubscription(
                        page.entries().stream().map(PeerCommandCodec::toMessage).toList())
                .setMore(page.more())
                .build();
    }

    private static Subscriptions fromMessage(ForwardProto.Subscriptions page) {
        return new Subscriptions(
                page.getSubscriptionList().stream()
                        .map(PeerCommandCodec::fromMessage)
                        .toList(),
                page.getMore());
    }

    private static ForwardProto.Subscription toMessage(Subscription subscription) {
        return ForwardProto.Subscription.newBuilder()
                .setClient(subscription.client())
                .setConnected(subscription.connected())
                .setService(NamingStorage.toMessage(subscription.service()))
                .setClusters(subscription.clusters())
                .setIp(subscription.ip())
                .setPort(subscription.port())
                .setAgent(subscription.agent())
                .setApp(subscription.app())
                .build();
    }

    private static Subscription fromMessage(ForwardProto.Subscription subscription) {
        return new Subscription(
                subscription.getClient(),
                subscription.getConnected(),
                NamingStorage.fromMessage(subscription.getService()),
                subscription.getClusters(),
                subscription.getIp(),
                subscription.getPort(),
                subscription.getAgent(),
                subscription.getApp());
    }

    private static ForwardProto.ServiceDigest toMessage(ServiceDigest digest) {
        return ForwardProto.ServiceDigest.newBuilder()
                .setHex(digest.hex())
                .setInstances(digest.instances())
                .setPublishers(digest.publishers())
                .build();
    }

    private static ServiceDigest fromMessage(ForwardProto.ServiceDigest digest) {
        return new ServiceDigest(digest.getHex(), digest.getInstances(), digest.getPublishers());
    }

    private static ForwardProto.SubscribersSeen toMessage(SubscriberAcks acks) {
        return ForwardProto.SubscribersSeen.newBuilder()
                .setSubscribers(acks.subscribers())
                .setUnacknowledged(acks.missingCount())
                .addAllMissing(acks.missing())
                .build();
    }

    private static SubscriberAcks fromMessage(ForwardProto.SubscribersSeen acks) {
        return new SubscriberAcks(acks.getSubscribers(), acks.getUnacknowledged(), acks.getMissingList());
    }

    private static ForwardProto.MemberLoad toMessage(MemberLoad load) {
        return ForwardProto.MemberLoad.newBuilder()
                .setServing(load.serving())
                .setClients(load.clients())
                .setSystemLoad(load.systemLoad())
                .setCpu(load.cpu())
                .build();
    }

    private static MemberLoad fromMessage(ForwardProto.MemberLoad load) {
        return new MemberLoad(load.getServing(), load.getClients(), load.getSystemLoad(), load.getCpu());
    }

    private static ForwardProto.Problem toMessage(Problem problem) {
        return ForwardProto.Problem.newBuilder()
                .setKind(problem.kind().externalName())
                .setSeverity(problem.severity().externalName())
                .setSubject(problem.subject())
                .setText(problem.text())
                .setAdvice(problem.advice())
                .setSinceMillis(problem.sinceMillis())
                .setReason(problem.reason())
                .putAllValues(problem.values())
                .build();
    }

    private static Problem fromMessage(ForwardProto.Problem problem) {
        return new Problem(
                Problem.Kind.of(problem.getKind()),
                Problem.Severity.of(problem.getSeverity()),
                problem.getSubject(),
                problem.getText(),
                problem.getAdvice(),
                problem.getSinceMillis(),
                problem.getReason(),
                problem.getValuesMap());
    }

    private static ForwardProto.ServiceRecords toMessage(ServiceRecords records) {
        return ForwardProto.ServiceRecords.newBuilder()
                .addAllSums(Messages.boxed(records.sums().toArray()))
                .setCount(records.count())
                .setOrphans(records.orphans())
                .setHidden(records.hidden())
                .addAllRecord(records.entries().stream()
                        .map(PeerCommandCodec::toMessage)
                        .toList())
                .build();
    }

    private static ServiceRecords fromMessage(ForwardProto.ServiceRecords records) {
        return new ServiceRecords(
                sums(records.getSumsList()),
                records.getCount(),
                records.getOrphans(),
                records.getHidden(),
                records.getRecordList().stream()
                        .map(PeerCommandCodec::fromMessage)
                        .toList());
    }

    private static ForwardProto.Record toMessage(ServiceRecords.Entry entry) {
        return ForwardProto.Record.newBuilder()
                .setClient(entry.client().value())
                .setOwner(entry.owner().value())
                .setOwnerIncarnation(entry.ownerIncarnation())
                .setVersion(toMessage(entry.version()))
                .setSum(entry.sum())
                .setInstances(entry.instances())
                .setOrphan(entry.orphan())
                .build();
    }

    private static ServiceRecords.Entry fromMessage(ForwardProto.Record entry) {
        return new ServiceRecords.Entry(
                new ClientId(id(entry.getClient())),
                new NodeId(id(entry.getOwner())),
                entry.getOwnerIncarnation(),
                fromMessage(entry.getVersion()),
                entry.getSum(),
                entry.getInstances(),
                entry.getOrphan());
    }

    private static ForwardProto.Version toMessage(Version version) {
        return ForwardProto.Version.newBuilder()
                .setContentTime(version.contentTime())
                .setRenewedTime(version.renewedTime())
                .setTimeouts(version.timeouts())
                .setWriter(version.writer().value())
                .setWriterIncarnation(version.writerIncarnation())
                .build();
    }

    private static Version fromMessage(ForwardProto.Version version) {
        return new Version(
                version.getContentTime(),
                version.getRenewedTime(),
                version.getTimeouts(),
                new NodeId(id(version.getWriter())),
                version.getWriterIncarnation());
    }

    private static Buckets buckets(List<Long> words) {
        try {
            return Buckets.ofWords(Messages.unboxed(words));
        } catch (IllegalArgumentException e) {
            throw new DecodeException(String.valueOf(e.getMessage()));
        }
    }

    private static BucketSums sums(List<Long> sums) {
        try {
            return BucketSums.of(Messages.unboxed(sums));
        } catch (IllegalArgumentException e) {
            throw new DecodeException(String.valueOf(e.getMessage()));
        }
    }

    private static String id(String text) {
        if (text.isEmpty()) {
            throw new DecodeException("id: empty (expected: of a client or a node)");
        }
        return text;
    }
}
