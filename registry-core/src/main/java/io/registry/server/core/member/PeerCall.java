package io.registry.server.core.member;

import io.registry.server.core.member.PeerCommandCodec.ReplyFormat;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A kind of call between {@link Members}, with a request of type {@code Q} and a reply of type {@code R}. Declare a new
 * one with {@link #json}, as a constant of the class that handles it. The constants here are the released commands that
 * have a wire number of their own. Immutable.
 */
public final class PeerCall<Q, R> {

    public static final PeerCall<PeerCommand.OfInstance, InstanceReply> FORWARD =
            numbered(PeerCommand.OfInstance.class, PeerCommandCodec.INSTANCE_REPLY);
    public static final PeerCall<PeerCommand.Digest, ServiceDigest> DIGEST =
            numbered(PeerCommand.Digest.class, PeerCommandCodec.DIGEST_REPLY);
    public static final PeerCall<PeerCommand.AwaitSubscribers, SubscriberAcks> AWAIT_SUBSCRIBERS =
            numbered(PeerCommand.AwaitSubscribers.class, PeerCommandCodec.ACKS_REPLY);
    public static final PeerCall<PeerCommand.Load, MemberLoad> LOAD =
            numbered(PeerCommand.Load.class, PeerCommandCodec.LOAD_REPLY);
    public static final PeerCall<PeerCommand.MigrateClients, MemberLoad> MIGRATE_CLIENTS =
            numbered(PeerCommand.MigrateClients.class, PeerCommandCodec.LOAD_REPLY);
    public static final PeerCall<PeerCommand.Records, ServiceRecords> RECORDS =
            numbered(PeerCommand.Records.class, PeerCommandCodec.RECORDS_REPLY);
    public static final PeerCall<PeerCommand.Resync, Integer> RESYNC =
            numbered(PeerCommand.Resync.class, PeerCommandCodec.COUNT_REPLY);
    public static final PeerCall<PeerCommand.ListSubscriptions, Subscriptions> LIST_SUBSCRIPTIONS =
            numbered(PeerCommand.ListSubscriptions.class, PeerCommandCodec.SUBSCRIPTIONS_REPLY);
    public static final PeerCall<PeerCommand.Problems, List<Problem>> PROBLEMS =
            numbered(PeerCommand.Problems.class, PeerCommandCodec.PROBLEMS_REPLY);

    /** Maps requests and replies to JSON. A port, because the core uses no JSON library. */
    public interface Json {

        String write(Object value);

        /** Throws {@link io.registry.server.codec.DecodeException} if the text does not fit the type. */
        <T> T read(String text, Class<T> type);
    }

    private final String name;
    private final BiFunction<Q, Json, PeerCommand> toCommand;
    private final BiFunction<PeerCommand, Json, Q> toRequest;
    private final Function<Json, ReplyFormat<R>> replyFormat;

    private PeerCall(
            String name,
            BiFunction<Q, Json, PeerCommand> toCommand,
            BiFunction<PeerCommand, Json, Q> toRequest,
            Function<Json, ReplyFormat<R>> replyFormat) {
        this.name = name;
        this.toCommand = toCommand;
        this.toRequest = toRequest;
        this.replyFormat = replyFormat;
    }

    /**
     * Declares a call whose request and reply are records that travel as JSON. The name and the names of components are
     * part of the protocol: add components, but never rename one. Those that a member of the previous release omits are null or zero.
     *
     * @param name unique in the server, such as {@code config.history}
     */
    public static <Q, R> PeerCall<Q, R> json(String name, Class<Q> requestType, Class<R> replyType) {
        return new PeerCall<>(
                name,
                (request, json) -> new PeerCommand.Invoke(name, json.write(request)),
                (command, json) -> json.read(((PeerCommand.Invoke) command).json(), requestType),
                json -> PeerCommandCodec.textReply(json::write, text -> json.read(text, replyType)));
    }

    private static <Q extends PeerCommand, R> PeerCall<Q, R> numbered(Class<Q> type, ReplyFormat<R> replyFormat) {
        return new PeerCall<>(
                nameOf(type), (request, json) -> request, (command, json) -> type.cast(command), json -> replyFormat);
    }

    /** Returns the name of the call that a command belongs to. */
    static String nameOf(PeerCommand command) {
        return command instanceof PeerCommand.Invoke invoke ? invoke.name() : nameOf(command.getClass());
    }

    /** Returns the name of the call that a numbered command belongs to. */
    static String nameOf(Class<?> type) {
        return (PeerCommand.OfInstance.class.isAssignableFrom(type) ? PeerCommand.OfInstance.class : type).getName();
    }

    public String name() {
        return name;
    }

    PeerCommand command(Q request, Json json) {
        return toCommand.apply(request, json);
    }

    Q request(PeerCommand command, Json json) {
        return toRequest.apply(command, json);
    }

    ReplyFormat<R> replyFormat(Json json) {
        return replyFormat.apply(json);
    }
}
