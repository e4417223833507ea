/** Namespaces, the settings of services and clusters, overrides, drains, zones and traffic rules. */
@NullMarked
package io.registry.server.core.model.naming;

import org.jspecify.annotations.NullMarked;
