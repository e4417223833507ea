/** Shared by the tests of replication: manually advanced time, and data that is a small map. */
@NullMarked
package io.registry.distro.testkit;

import org.jspecify.annotations.NullMarked;
