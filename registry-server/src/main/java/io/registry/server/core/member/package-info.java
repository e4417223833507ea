/**
 * The members of the cluster: how they are found, and the calls between them. Knows neither how membership is agreed nor
 * how messages are transported.
 */
@NullMarked
package io.registry.server.core.member;

import org.jspecify.annotations.NullMarked;
