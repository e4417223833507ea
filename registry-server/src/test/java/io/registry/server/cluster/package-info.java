/** How connections are spread over the members. */
@NullMarked
package io.registry.server.cluster;

import org.jspecify.annotations.NullMarked;
