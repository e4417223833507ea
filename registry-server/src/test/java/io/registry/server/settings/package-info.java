@NullMarked
package io.registry.server.settings;

import org.jspecify.annotations.NullMarked;
