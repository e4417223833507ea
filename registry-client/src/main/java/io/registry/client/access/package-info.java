/** Login and renewal of the access token. */
@NullMarked
package io.registry.client.access;

import org.jspecify.annotations.NullMarked;
