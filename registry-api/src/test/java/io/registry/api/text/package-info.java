/** Text as people save, type and paste it. */
@NullMarked
package io.registry.api.text;

import org.jspecify.annotations.NullMarked;
