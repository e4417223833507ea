/** Server addresses, the order in which they are tried, and the probation of new servers. */
@NullMarked
package io.registry.client.server;

import org.jspecify.annotations.NullMarked;
