@NullMarked
package io.registry.server.core.replication;

import org.jspecify.annotations.NullMarked;
