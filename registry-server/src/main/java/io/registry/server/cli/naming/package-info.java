/** The commands that show services and instances, and take them out of traffic. */
@NullMarked
package io.registry.server.cli.naming;

import org.jspecify.annotations.NullMarked;
