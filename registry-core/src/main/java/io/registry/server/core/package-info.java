/** Assembles the core. It uses no framework, network, thread or disk, so it runs unchanged on virtual time. */
@NullMarked
package io.registry.server.core;

import org.jspecify.annotations.NullMarked;
