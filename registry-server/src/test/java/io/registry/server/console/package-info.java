/** The console in a browser, and the calls behind it. */
@NullMarked
package io.registry.server.console;

import org.jspecify.annotations.NullMarked;
