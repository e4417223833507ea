/** The commands that show services and instances, take them out of traffic, and set zones and traffic rules. */
@NullMarked
package io.registry.server.cli.naming;

import org.jspecify.annotations.NullMarked;
