@NullMarked
package io.registry.server.notify;

import org.jspecify.annotations.NullMarked;
