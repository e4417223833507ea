@NullMarked
package io.registry.server.eureka;

import org.jspecify.annotations.NullMarked;
