/** OpenID Connect, through Nimbus: people sign in by the authorization code flow, and applications send JWTs. */
@NullMarked
package io.registry.server.oidc;

import org.jspecify.annotations.NullMarked;
