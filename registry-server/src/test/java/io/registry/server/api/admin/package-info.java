/** Tests of the HTTP adapter. */
@NullMarked
package io.registry.server.api.admin;

import org.jspecify.annotations.NullMarked;
