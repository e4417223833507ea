/** IP addresses and networks as values. Nothing here opens a socket or asks DNS, so the core may use it. */
@NullMarked
package io.registry.server.net.ip;

import org.jspecify.annotations.NullMarked;
