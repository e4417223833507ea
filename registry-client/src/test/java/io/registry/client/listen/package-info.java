/** What listeners receive. */
@NullMarked
package io.registry.client.listen;

import org.jspecify.annotations.NullMarked;
