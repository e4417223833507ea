/**
 * Calls another server over Nacos's HTTP API: Nacos 1.4, 2.x or 3.x, or a server of this project. Its responses are not
 * trusted. Nothing here waits to retry, or knows the state of this server.
 */
@NullMarked
package io.registry.server.remote;

import org.jspecify.annotations.NullMarked;
