@NullMarked
package io.registry.server.core.persistent;

import org.jspecify.annotations.NullMarked;
