/** Tests of the reader of dumps. */
@NullMarked
package io.registry.server.cli.dump;

import org.jspecify.annotations.NullMarked;
