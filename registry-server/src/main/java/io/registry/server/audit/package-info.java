/**
 * The audit log: changes of instances, operator actions and rejected calls, stored in bounded files and searchable. It
 * only subscribes to events; nothing depends on its content.
 */
@NullMarked
package io.registry.server.audit;

import org.jspecify.annotations.NullMarked;
