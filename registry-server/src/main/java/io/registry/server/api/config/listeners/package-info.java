/** Long polls, and the questions about who listens. */
@NullMarked
package io.registry.server.api.config.listeners;

import org.jspecify.annotations.NullMarked;
