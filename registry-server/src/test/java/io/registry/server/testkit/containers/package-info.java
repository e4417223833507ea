/**
 * The Docker engine and the node of Kubernetes that {@code .ci/containers/run} provides. The JVM of the tests reaches
 * neither containers nor pods, so they call those with {@code curl}. The logs of pods stay in {@code target/kubernetes}.
 */
@NullMarked
package io.registry.server.testkit.containers;

import org.jspecify.annotations.NullMarked;
