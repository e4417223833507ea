/** What the root pom adds to the tests of every module. */
@NullMarked
package io.registry.testing;

import org.jspecify.annotations.NullMarked;
