/** The toolkit of all HTTP features: route table, dialects, authorization, parameters, responses and errors. */
@NullMarked
package io.registry.server.http;

import org.jspecify.annotations.NullMarked;
