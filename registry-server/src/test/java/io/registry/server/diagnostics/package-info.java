@NullMarked
package io.registry.server.diagnostics;

import org.jspecify.annotations.NullMarked;
