/**
 * Authentication (passwords, tokens) and authorization ({@link io.registry.server.auth.AccessPolicy}, the one decision
 * point of all protocols). Knows no protocol.
 */
@NullMarked
package io.registry.server.auth;

import org.jspecify.annotations.NullMarked;
