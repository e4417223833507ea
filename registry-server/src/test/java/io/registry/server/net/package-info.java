/** Tests of what the ports need beneath their protocols. */
@NullMarked
package io.registry.server.net;

import org.jspecify.annotations.NullMarked;
