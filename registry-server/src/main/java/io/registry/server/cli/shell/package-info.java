/** What all commands share: their terminal, the options that name a server, tables, threads and errors. */
@NullMarked
package io.registry.server.cli.shell;

import org.jspecify.annotations.NullMarked;
