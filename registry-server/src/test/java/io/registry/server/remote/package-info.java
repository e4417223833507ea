/** Tests of the client of other registries. */
@NullMarked
package io.registry.server.remote;

import org.jspecify.annotations.NullMarked;
