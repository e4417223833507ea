/** Counts the failed calls of applications that have the manual's settings for production. */
@NullMarked
package io.registry.spring.production;

import org.jspecify.annotations.NullMarked;
