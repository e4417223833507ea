/** The naming API that applications call and clients implement. */
@NullMarked
package io.registry.api;

import org.jspecify.annotations.NullMarked;
