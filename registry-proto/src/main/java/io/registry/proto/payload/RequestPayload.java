package io.registry.proto.payload;

/**
 * A client request, with one record per type.
 *
 * <p>Fields hold the values sent, or the protocol's defaults. Names and ranges are not validated.
 */
public sealed interface RequestPayload extends ClientRequest
        permits ConnectionRequest, NamingRequest, NamingFuzzyWatchRequest {

    /** Returns the name of the request's type on the wire. */
    String type();

    /** Calls the method of the handler that is for this type of request. */
    <R> R accept(Handler<R> handler);

    /** One method for each type of request. */
    interface Handler<R> {

        R serverCheck(ServerCheckRequest request);

        R connectionSetup(ConnectionSetupRequest request);

        R healthCheck(HealthCheckRequest request);

        R instance(InstanceRequest request);

        R batchInstance(BatchInstanceRequest request);

        R persistentInstance(PersistentInstanceRequest request);

        R serviceQuery(ServiceQueryRequest request);

        R subscribeService(SubscribeServiceRequest request);

        R serviceList(ServiceListRequest request);

        R awaitSubscribers(AwaitSubscribersRequest request);

        R avoidance(AvoidanceRequest request);

        R fuzzyWatch(NamingFuzzyWatchRequest request);
    }
}
