/** The Helm chart: rendered, installed on a real API server, and run from the image. */
@NullMarked
package io.registry.server.kubernetes;

import org.jspecify.annotations.NullMarked;
