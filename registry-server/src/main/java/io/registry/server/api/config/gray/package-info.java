/** Gray releases, in the forms of Nacos and in ours. */
@NullMarked
package io.registry.server.api.config.gray;

import org.jspecify.annotations.NullMarked;
