/**
 * The toolkit of all HTTP features: route table, dialects, authorization, parameters, responses and errors.
 *
 * <p>A prefix is mounted with a {@code Dialect}, which gives its error format, body types and format checks. Except for
 * Nacos's prefixes ({@code NacosPaths}), it answers 503 until the node is ready.
 *
 * <p>Every route has an {@code Access}; {@code DrainRoutes} is a model. An operator's call is audited unless it is a
 * GET, which {@code Access.audited} changes; {@code AuditFilter.RECORDED} lists the recorded parameters. An operator's GET
 * waits among the scans unless {@code Operation.costing} says otherwise; see {@code CostTest}. To let change streams
 * follow a GET, give it a {@code Watch} and add its path to {@code OpenApiTest}.
 *
 * <p>A route is an operator's unless {@code ClientCalls} lists it.
 *
 * <p>A parameter is a {@code Param} constant that the {@code Operation} declares; tests fail if a handler reads any
 * other. {@code Params.either} reads one with two names, and {@code Params.refuse} rejects those that a call would
 * ignore.
 *
 * <p>A response is a record that {@code RecordJson} writes. {@code Utf8Json} writes the exceptions: instance lists,
 * which are joined from shared bytes, heartbeats, errors, and lists whose size is checked while they are written.
 */
@NullMarked
package io.registry.server.http;

import org.jspecify.annotations.NullMarked;
