/** Tests of the HTTP adapter. */
@NullMarked
package io.registry.server.http.admin;

import org.jspecify.annotations.NullMarked;
