/**
 * The rule by which a consumer finds and avoids outliers. It knows addresses and the results of calls, and nothing of
 * protocols or the server. Time and randomness come from outside, and it has no timer: calls drive it.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.client.outlier;

import org.jspecify.annotations.NullMarked;
