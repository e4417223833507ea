/** Compares this registry with the other side, and says whether that side can be switched off. */
@NullMarked
package io.registry.server.mirror.report;

import org.jspecify.annotations.NullMarked;
