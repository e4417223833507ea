/** Users, roles, permissions, API tokens and the keys that sign logins. */
@NullMarked
package io.registry.server.core.model.account;

import org.jspecify.annotations.NullMarked;
