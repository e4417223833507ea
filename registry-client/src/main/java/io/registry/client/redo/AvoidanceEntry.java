package io.registry.client.redo;

import io.registry.api.model.ServiceKey;
import io.registry.api.select.Avoided;
import io.registry.client.grpc.GrpcConnection;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.AvoidanceRequest;
import io.registry.proto.payload.RequestPayload;
import java.util.List;

/**
 * The report of which instances of one service are avoided. It is not a part of the subscription, as the outcome of a
 * configuration change is, because a repeated subscription is answered with the whole list.
 *
 * <p><b>Threading</b>: for the client loop.
 */
public final class AvoidanceEntry extends RedoEntry {

    private record Key(ServiceKey service) {}

    private final ServiceKey service;
    private List<Avoided> avoided = List.of();

    private AvoidanceEntry(ServiceKey service) {
        this.service = service;
    }

    /** Sets the report on a service, and sends it if it has changed. */
    public static void put(RedoService redo, ServiceKey service, List<Avoided> avoided) {
        Key key = new Key(service);
        AvoidanceEntry entry = redo.entry(key) instanceof AvoidanceEntry there ? there : new AvoidanceEntry(service);
        if (!entry.avoided.equals(avoided)) {
            entry.avoided = avoided;
            redo.add(key, entry);
            redo.changedInBackground(entry);
        }
    }

    @Override
    public String subject() {
        return "report of avoided providers " + service.groupedName();
    }

    @Override
    int order() {
        return 4;
    }

    @Override
    boolean isUnderstoodOn(GrpcConnection connection) {
        return connection.can(AvoidanceRequest.ABILITY);
    }

    /** A server takes reports without knowing any list. */
    @Override
    boolean isNaming() {
        return false;
    }

    /** The application works as well without its reports, so they are no part of its status. */
    @Override
    public boolean isWantedBy(Object owner) {
        return false;
    }

    @Override
    boolean unwanted() {
        return avoided.isEmpty();
    }

    @Override
    RequestPayload request() {
        return new AvoidanceRequest(service.namespace(), service.name(), service.group(), avoided);
    }

    @Override
    void accepted(GrpcConnection connection, Envelope answer) {
        // The response has no content.
    }

    @Override
    boolean revert() {
        return false;
    }
}
