/** The messages and error codes of the gRPC protocol as plain values, without JSON, envelopes or validation. */
@NullMarked
package io.registry.proto.payload;

import org.jspecify.annotations.NullMarked;
