/** A gRPC server that tests can script. */
@NullMarked
package io.registry.client.stub;

import org.jspecify.annotations.NullMarked;
