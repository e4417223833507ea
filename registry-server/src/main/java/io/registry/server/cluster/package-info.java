/**
 * The members of the cluster: discovery, the calls between them, rebalancing of connections, and verification of
 * replicas. Knows neither how membership is agreed nor how messages are transported.
 */
@NullMarked
package io.registry.server.cluster;

import org.jspecify.annotations.NullMarked;
