/**
 * The HTTP API for operators and monitoring: probes, accounts, members, switches, namespaces, backups and the audit
 * log.
 */
@NullMarked
package io.registry.server.api.admin;

import org.jspecify.annotations.NullMarked;
