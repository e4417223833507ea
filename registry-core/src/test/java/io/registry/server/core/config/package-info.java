@NullMarked
package io.registry.server.core.config;

import org.jspecify.annotations.NullMarked;
