/**
 * The messages and error codes of the gRPC protocol as plain values, without JSON, envelopes or validation.
 * {@code PayloadTypes} has the wire names of the requests.
 *
 * <p>A client sends {@link ServerCheckRequest} to the unary method {@code Request/request}, and then
 * {@link ConnectionSetupRequest} on {@code BiRequestStream/requestBiStream}. Further requests are unary; one that
 * overtakes the setup waits for up to 2 s. In the envelope, {@code metadata.type} names the message and
 * {@code body.value} holds its JSON. Unknown fields are skipped.
 *
 * <p>The client sends {@code HealthCheckRequest} to keep its connection alive; HTTP/2 pings are allowed once a minute,
 * but do not count. SDKs retry an {@code ErrorResponse}, so most invalid requests are answered with their normal response
 * type and an error code. Oversized messages, and connections over a limit at setup, end with {@code RESOURCE_EXHAUSTED}.
 *
 * <p>Besides deltas, these extensions go beyond Nacos's protocol:
 *
 * <ul>
 *   <li>The setup's label {@code maxMessageBytes} declares the largest message that the client accepts.
 *   <li>{@link AwaitSubscribersRequest}, with the ability {@code awaitSubscribers}, waits until all subscribers have
 *       acknowledged this connection's writes.
 *   <li>{@link AvoidanceRequest}, with the ability {@code reportAvoided}, tells operators which instances a consumer avoids.
 *   <li>{@link ServerPush.ListWithheld}, with the ability {@code notifyListWithheld}, says that a list has outgrown the
 *       client's limit.
 *   <li>In the response to a listener, {@code deniedConfigs} lists the entries that were skipped for lack of permission.
 *   <li>With {@code compareAll}, a listen request compares all listeners of its connection with one state. Its response
 *       has {@code undecided} if the member may lag, and has left out entries that differ.
 * </ul>
 *
 * <p>A deregistration that names no address of a batch, and every one from {@code Registry-Java-Client}, removes the
 * connection's whole registration of the service. If it has none, the server removes the instance that an earlier
 * connection left at that address.
 *
 * <p>A push's {@code lastRefTime} never decreases, because SDKs would ignore the push. A fuzzy watch gets its matching
 * names ten at a time, and leaves at most 64 messages unacknowledged. A delta looks like this:
 *
 * <pre>{@code
 * {"requestId":"8","view":{"node":"n1","incarnation":3,"revision":41},"revision":42,
 *  "removed":[7],"put":[7,812],"count":5001,
 *  "serviceInfo":{"name":"orders","groupName":"DEFAULT_GROUP","clusters":"","hosts":["two of them"],"lastRefTime":1}}
 * }</pre>
 */
@NullMarked
package io.registry.proto.payload;

import org.jspecify.annotations.NullMarked;
