/** What the tests of the core and of the server share. */
@NullMarked
package io.registry.server.testkit;

import org.jspecify.annotations.NullMarked;
