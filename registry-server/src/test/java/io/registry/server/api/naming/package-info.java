/** Tests of the HTTP adapter. */
@NullMarked
package io.registry.server.api.naming;

import org.jspecify.annotations.NullMarked;
