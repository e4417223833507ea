/**
 * Zones and traffic rules for operators: their routes, and the metric and problem of a zone that spills. The core applies
 * the rules, in {@code ServiceView} and {@code WarmUps}.
 *
 * <p>Under {@code nearby}, a client that may filter by cluster also receives the clusters that its zone lacks: the
 * server never learns its choice, and a call to another zone is better than none. A cluster named like its zone is
 * exempt, or the rule would do nothing where clusters stand for sites.
 */
@NullMarked
package io.registry.server.traffic;

import org.jspecify.annotations.NullMarked;
