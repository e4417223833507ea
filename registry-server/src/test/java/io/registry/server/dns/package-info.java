@NullMarked
package io.registry.server.dns;

import org.jspecify.annotations.NullMarked;
