/** Logins, permissions, the audit log and TLS, against running servers. */
@NullMarked
package io.registry.server.e2e.access;

import org.jspecify.annotations.NullMarked;
