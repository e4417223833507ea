/**
 * The current problems of this member and of the cluster, each with its cause and remedy; and what else explains
 * an incident: recent changes and the results of health checks.
 */
@NullMarked
package io.registry.server.diagnostics;

import org.jspecify.annotations.NullMarked;
