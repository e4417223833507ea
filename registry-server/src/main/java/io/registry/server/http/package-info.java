/**
 * The common parts of the HTTP API: servlet, route table, authorization, parameters, responses and errors. Knows
 * nothing of the registry's state.
 */
@NullMarked
package io.registry.server.http;

import org.jspecify.annotations.NullMarked;
