/** A small JSON writer, and the wire format of instances and services as fragments that messages can share. */
@NullMarked
package io.registry.proto.json;

import org.jspecify.annotations.NullMarked;
