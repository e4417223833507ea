/**
 * The members of the cluster: how they are found, the calls between them, and the problems that they report. Knows
 * neither how membership is agreed nor how messages are transported.
 */
@NullMarked
package io.registry.server.core.member;

import org.jspecify.annotations.NullMarked;
