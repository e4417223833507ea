/**
 * The current problems of this member and of the cluster, each with its cause and remedy.
 */
@NullMarked
package io.registry.server.diagnostics;

import org.jspecify.annotations.NullMarked;
