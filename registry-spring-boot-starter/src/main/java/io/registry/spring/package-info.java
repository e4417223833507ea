/**
 * Registration, discovery, imported configuration, health and meters of Spring Boot applications: configured by what is on
 * the class path and in properties.
 *
 * <p>{@code ImportResolver} reads entries through {@code Imports}, which lives in Spring's bootstrap context.
 * {@code ImportRefresh} applies each change or holds it back. It touches only beans whose keys have changed, and tries
 * them aside first: {@code PropertiesBeans} on a copy, {@code StagingScope} on a new instance.
 */
@NullMarked
package io.registry.spring;

import org.jspecify.annotations.NullMarked;
