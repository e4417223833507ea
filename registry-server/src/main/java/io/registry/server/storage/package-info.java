/**
 * The data directory (node identity, the snapshot of ephemeral records, atomic and private files) and backups of the
 * persistent state.
 */
@NullMarked
package io.registry.server.storage;

import org.jspecify.annotations.NullMarked;
