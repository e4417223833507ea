package io.registry.client.redo;

import io.registry.api.model.ServiceKey;
import io.registry.client.grpc.GrpcConnection;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.RequestPayload;
import io.registry.proto.payload.SubscribeServiceRequest;
import java.util.function.BiConsumer;

/**
 * The subscription to one service. It covers all clusters; filtering is local.
 *
 * <p><b>Threading</b>: for the client loop.
 */
public final class SubscriptionEntry extends RedoEntry {

    private final ServiceKey service;
    private final BiConsumer<GrpcConnection, Envelope> answers;
    private volatile boolean following = true;
    private boolean sent;

    /**
     * Creates an active subscription.
     *
     * @param answers receives the subscribe responses, which contain the instance list
     */
    public SubscriptionEntry(ServiceKey service, BiConsumer<GrpcConnection, Envelope> answers) {
        this.service = service;
        this.answers = answers;
    }

    /** Sets whether to subscribe; returns whether that is a change. */
    public boolean follow(boolean value) {
        boolean news = following != value;
        following = value;
        return news;
    }

    @Override
    public String subject() {
        return "subscription " + service.groupedName();
    }

    @Override
    int order() {
        return 1;
    }

    @Override
    public boolean isWantedBy(Object owner) {
        return following;
    }

    @Override
    boolean unwanted() {
        return !following;
    }

    @Override
    RequestPayload request() {
        sent = following;
        return new SubscribeServiceRequest(service.namespace(), service.name(), service.group(), following, "");
    }

    @Override
    void accepted(GrpcConnection connection, Envelope answer) {
        // After an unsubscribe, the response must not put the service back into the cache.
        if (sent && following) {
            answers.accept(connection, answer);
        }
    }

    /** Never reverts, because other callers may share the subscription. */
    @Override
    boolean revert() {
        return false;
    }
}
