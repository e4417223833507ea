package io.registry.server.mirror.sync;

import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.proto.payload.WireService;
import java.util.function.Consumer;

/**
 * The other side, as one namespace sees it. A request belongs to the present connection: if that ends, the request is
 * never answered nor sent on the next one. Answers never come during the call.
 *
 * <p><b>Threading</b>: calls and callbacks on the client loop.
 */
interface Remote {

    interface Listener {

        /** There is a new connection, for which the other side has no state. */
        void connected();

        /** The connection has ended, and with it the exports and subscriptions. */
        void lost();

        /** Returns whether the list is kept, so that a delta may refer to it. */
        default boolean pushed(ServiceKey service, WireService list) {
            return false;
        }

        /** The list of a subscribed service has become too large to be pushed. */
        default void withheld(ServiceKey service, RegistryException cause) {}
    }

    /** Connects, and reconnects until {@link #close}. */
    void start(Listener listener);

    /** Notices a lost connection. */
    void tick();

    void close();

    /** Returns whether there is a connection that can take another request. */
    boolean hasRoom();

    /** Returns whether the other side is a server of this project, which retains lost instances itself. */
    boolean guardsLosses();

    void subscribe(ServiceKey service, Consumer<WireService> list, Consumer<RegistryException> failed);

    void unsubscribe(ServiceKey service, Runnable done, Consumer<RegistryException> failed);

    /** Asks for the instances that are healthy, whatever the protection threshold. */
    void healthy(ServiceKey service, Consumer<WireService> list, Consumer<RegistryException> failed);

    /** Sends a write. One without an answer ends the connection, since it might overtake the next. */
    void write(ServiceKey service, ServiceExport.Write write, Runnable done, Consumer<RegistryException> failed);

    /** Returns a further, unstarted link to the server of the present connection. */
    Remote sibling();
}
