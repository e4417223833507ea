/** How connections are spread over the members. */
@NullMarked
package io.registry.server.core.member;

import org.jspecify.annotations.NullMarked;
