package io.registry.server.sim;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroConfig;
import io.registry.distro.DistroListener;
import io.registry.distro.DistroPorts;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.NodeId;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.push.PushConfig;

/**
 * Builds real nodes, or nodes with an essential rule removed, to prove that the checks notice.
 *
 * @param waits whether a node finishes its initial load before it serves
 */
record NodeMake(Protocols protocols, PushConfig push, boolean waits) {

    /** Unmodified nodes. */
    static final NodeMake REAL = new NodeMake(DistroProtocol::new, PushConfig.defaults(), true);

    /** Makes the protocol of one incarnation of a node. */
    @FunctionalInterface
    interface Protocols {

        DistroProtocol<ServiceKey, ClientData> make(
                NodeId self,
                long incarnation,
                DistroConfig config,
                DistroPorts<ServiceKey, ClientData> ports,
                DistroListener<ServiceKey, ClientData> listener);
    }

    NodeMake withProtocols(Protocols others) {
        return new NodeMake(others, push, waits);
    }

    NodeMake withPush(PushConfig other) {
        return new NodeMake(protocols, other, waits);
    }

    NodeMake impatient() {
        return new NodeMake(protocols, push, false);
    }
}
