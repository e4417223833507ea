/** The benchmark's parts alone, and its command against a real server and a faulty one. */
@NullMarked
package io.registry.benchmark;

import org.jspecify.annotations.NullMarked;
