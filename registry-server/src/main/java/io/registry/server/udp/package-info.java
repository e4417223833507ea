/** UDP pushes to Nacos 1.x clients, with acknowledgements and one retry. */
@NullMarked
package io.registry.server.udp;

import org.jspecify.annotations.NullMarked;
