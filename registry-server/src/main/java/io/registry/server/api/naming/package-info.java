/**
 * The naming API over HTTP: the route tables of v1, v2 and v3, and the parameters and response bodies that they share.
 */
@NullMarked
package io.registry.server.api.naming;

import org.jspecify.annotations.NullMarked;
