/** Change sets, versions, and the ways back: rollback, undo and rewind. */
@NullMarked
package io.registry.server.api.config.history;

import org.jspecify.annotations.NullMarked;
