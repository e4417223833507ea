/** Reads and writes single entries, and holds the parameters, rows and checks that the other subjects share. */
@NullMarked
package io.registry.server.api.config.entries;

import org.jspecify.annotations.NullMarked;
