/**
 * Registration, discovery, imported configuration, health and meters of Spring Boot applications: configured by what is on
 * the class path and in properties.
 *
 * <p>{@code ImportResolver}, {@code ImportLoader} and {@code ImportBootstrap} connect Spring's start to
 * {@code internal.config}.
 */
@NullMarked
package io.registry.spring;

import org.jspecify.annotations.NullMarked;
