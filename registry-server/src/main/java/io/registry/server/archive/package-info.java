/** The layout of Nacos's exports, which zip archives and the folders of the command line share. */
@NullMarked
package io.registry.server.archive;

import org.jspecify.annotations.NullMarked;
