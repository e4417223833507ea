/** The application {@code spring-greeter}: asks the visitor for its name and greets it. */
@NullMarked
package io.registry.example.spring.greeter;

import org.jspecify.annotations.NullMarked;
