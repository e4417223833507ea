/** Tests of the client's interface. */
@NullMarked
package io.registry.api;

import org.jspecify.annotations.NullMarked;
