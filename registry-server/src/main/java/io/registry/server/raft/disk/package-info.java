/** The files of the Raft log: their budget on the disk, snapshots, compaction, and erasure after a purge. */
@NullMarked
package io.registry.server.raft.disk;

import org.jspecify.annotations.NullMarked;
