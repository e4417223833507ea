/** Tests of backups. */
@NullMarked
package io.registry.server.storage;

import org.jspecify.annotations.NullMarked;
