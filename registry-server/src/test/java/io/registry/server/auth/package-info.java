/** Tests of who is known by what, with clocks that go as they are told. */
@NullMarked
package io.registry.server.auth;

import org.jspecify.annotations.NullMarked;
