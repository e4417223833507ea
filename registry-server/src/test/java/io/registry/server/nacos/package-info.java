/** Tests of the client of other registries. */
@NullMarked
package io.registry.server.nacos;

import org.jspecify.annotations.NullMarked;
