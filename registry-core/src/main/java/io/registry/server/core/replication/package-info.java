/** Connects the core to Distro: the rules for orphans, and the verification and repair of replicas. */
@NullMarked
package io.registry.server.core.replication;

import org.jspecify.annotations.NullMarked;
