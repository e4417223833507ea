package io.registry.server.cluster;

import io.registry.server.codec.Form;
import io.registry.server.core.persistent.ValueForms;

/** What members tell each other of who subscribes. */
final class SubscriptionForm {

    private static final Form<Subscription> SUBSCRIPTION = new Form<>(
            "Subscription",
            (out, subscription) -> {
                out.text(1, subscription.client());
                out.truth(2, subscription.connected());
                out.message(3, ValueForms.SERVICE_KEY, subscription.service());
                out.text(4, subscription.clusters());
                out.text(5, subscription.ip());
                out.number(6, subscription.port());
                out.text(7, subscription.agent());
                out.text(8, subscription.app());
            },
            in -> new Subscription(
                    in.text(1),
                    in.truth(2),
                    in.message(3, ValueForms.SERVICE_KEY),
                    in.text(4),
                    in.text(5),
                    in.whole(6),
                    in.text(7),
                    in.text(8)));

    static final Form<PeerCommand.ListSubscriptions> LIST_SUBSCRIPTIONS = new Form<>(
            "ListSubscriptions",
            (out, command) -> {
                out.text(1, command.filter().client());
                out.optionalMessage(2, ValueForms.SERVICE_KEY, command.filter().service());
                out.truth(3, command.filter().part());
                out.optionalMessage(4, SUBSCRIPTION, command.after());
            },
            in -> new PeerCommand.ListSubscriptions(
                    new SubscriptionFilter(in.text(1), in.optionalMessage(2, ValueForms.SERVICE_KEY), in.truth(3)),
                    in.optionalMessage(4, SUBSCRIPTION)));

    static final Form<Subscriptions> SUBSCRIPTIONS = new Form<>(
            "Subscriptions",
            (out, subscriptions) -> {
                out.messages(1, SUBSCRIPTION, subscriptions.entries());
                out.truth(2, subscriptions.more());
            },
            in -> new Subscriptions(in.messages(1, SUBSCRIPTION), in.truth(2)));

    private SubscriptionForm() {}
}
