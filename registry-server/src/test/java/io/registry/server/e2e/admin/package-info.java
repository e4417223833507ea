/** Namespaces, metrics and operators' calls, against running servers. */
@NullMarked
package io.registry.server.e2e.admin;

import org.jspecify.annotations.NullMarked;
