/** Tests of what the ports need beneath what is said on them. */
@NullMarked
package io.registry.server.net;

import org.jspecify.annotations.NullMarked;
