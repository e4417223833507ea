/** Application configuration: texts by namespace, group and data id, replicated with Raft. */
@NullMarked
package io.registry.server.core.config;

import org.jspecify.annotations.NullMarked;
