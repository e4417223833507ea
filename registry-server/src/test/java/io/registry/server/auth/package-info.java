/** Tests of authentication, with manually advanced clocks. */
@NullMarked
package io.registry.server.auth;

import org.jspecify.annotations.NullMarked;
