package io.registry.server.cluster;

import io.registry.server.codec.Codec;
import io.registry.server.core.persistent.ValueCodecs;

/** Encodes subscription queries and their replies. */
final class SubscriptionCodec {

    private static final Codec<Subscription> SUBSCRIPTION = new Codec<>(
            "Subscription",
            (out, subscription) -> {
                out.string(1, subscription.client());
                out.bool(2, subscription.connected());
                out.message(3, ValueCodecs.SERVICE_KEY, subscription.service());
                out.string(4, subscription.clusters());
                out.string(5, subscription.ip());
                out.int64(6, subscription.port());
                out.string(7, subscription.agent());
                out.string(8, subscription.app());
            },
            in -> new Subscription(
                    in.string(1),
                    in.bool(2),
                    in.message(3, ValueCodecs.SERVICE_KEY),
                    in.string(4),
                    in.string(5),
                    in.int32(6),
                    in.string(7),
                    in.string(8)));

    static final Codec<PeerCommand.ListSubscriptions> LIST_SUBSCRIPTIONS = new Codec<>(
            "ListSubscriptions",
            (out, command) -> {
                out.string(1, command.filter().client());
                out.optionalMessage(2, ValueCodecs.SERVICE_KEY, command.filter().service());
                out.bool(3, command.filter().part());
                out.optionalMessage(4, SUBSCRIPTION, command.after());
            },
            in -> new PeerCommand.ListSubscriptions(
                    new SubscriptionFilter(in.string(1), in.optionalMessage(2, ValueCodecs.SERVICE_KEY), in.bool(3)),
                    in.optionalMessage(4, SUBSCRIPTION)));

    static final Codec<Subscriptions> SUBSCRIPTIONS = new Codec<>(
            "Subscriptions",
            (out, subscriptions) -> {
                out.messages(1, SUBSCRIPTION, subscriptions.entries());
                out.bool(2, subscriptions.more());
            },
            in -> new Subscriptions(in.messages(1, SUBSCRIPTION), in.bool(2)));

    private SubscriptionCodec() {}
}
