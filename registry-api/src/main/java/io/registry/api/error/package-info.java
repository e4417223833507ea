/** The API's only exception and its protocol-independent error codes. */
@NullMarked
package io.registry.api.error;

import org.jspecify.annotations.NullMarked;
