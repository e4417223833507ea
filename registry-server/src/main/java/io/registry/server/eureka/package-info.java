/**
 * Eureka's REST protocol. A registration is an ordinary heartbeat instance, and the lists show the instances of all
 * protocols. Nothing is kept until the first call, and what is kept can be derived from the services again.
 */
@NullMarked
package io.registry.server.eureka;

import org.jspecify.annotations.NullMarked;
