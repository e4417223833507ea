/** A real gateway and a real OpenFeign consumer while their registry is away. */
@NullMarked
package io.registry.spring.outage;

import org.jspecify.annotations.NullMarked;
