/** The console's files, and the public calls behind its screens. None of these calls is in Nacos. */
@NullMarked
package io.registry.server.console;

import org.jspecify.annotations.NullMarked;
