package io.registry.proto.payload;

import io.registry.api.model.ServiceKey;

/** A request for one service, or for a group if {@link #serviceName()} is empty. */
public sealed interface NamingRequest extends RequestPayload
        permits InstanceRequest,
                BatchInstanceRequest,
                PersistentInstanceRequest,
                ServiceQueryRequest,
                SubscribeServiceRequest,
                ServiceListRequest,
                AwaitSubscribersRequest,
                AvoidanceRequest {

    /** Returns the namespace id; the default namespace if the client sent none. */
    String namespace();

    /** Returns the bare name of the service; may be empty. */
    String serviceName();

    /** Returns the group; the default group if the client sent none. */
    String groupName();

    /** Returns namespace, group and name as one key. */
    default ServiceKey service() {
        return new ServiceKey(namespace(), groupName(), serviceName());
    }
}
