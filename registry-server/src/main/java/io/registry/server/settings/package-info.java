/** Reads and validates the settings, including those written for Nacos, into the records that their owners take. */
@NullMarked
package io.registry.server.settings;

import org.jspecify.annotations.NullMarked;
