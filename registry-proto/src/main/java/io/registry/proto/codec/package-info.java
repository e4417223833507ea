/** Encodes and decodes the JSON bodies of requests, responses, pushes and acknowledgements. */
@NullMarked
package io.registry.proto.codec;

import org.jspecify.annotations.NullMarked;
