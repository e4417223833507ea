/** Many entries at once: archives, their import, clones and removals. */
@NullMarked
package io.registry.server.api.config.archives;

import org.jspecify.annotations.NullMarked;
