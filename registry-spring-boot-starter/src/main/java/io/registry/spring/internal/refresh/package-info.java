/**
 * Gives changed values to the beans that use them. It replaces Spring Cloud's refresh, which shows default values to
 * running requests. A change has these phases:
 *
 * <ol>
 *   <li>Try: {@code Trials} rejects what would fail a start, and makes new instances of records. This needs no Spring
 *       Cloud.
 *   <li>Prepare: a copy of each affected properties bean is bound, and scoped beans are created aside.
 *   <li>Apply: the properties beans get the values of their copies. Scoped beans that use them are then created.
 *   <li>Roll back, if either fails: the new instances are discarded, and environment and beans get their old values.
 *       If the failed bean cannot follow any text while it runs, the change begins again without it. If the
 *       cause may pass, that bean is tried again later.
 *   <li>Publish: callers get the new instances, and listeners get Spring Cloud's events. The handles change last.
 *   <li>Report: the beans that still have old values are listed as waiting for a restart. This needs no Spring Cloud.
 * </ol>
 *
 * <p>It assumes that Spring Cloud recognizes the refresh scope by its class, that its {@code ContextRefresher} locks
 * itself, and that it rebinds all beans only for an event whose source is the context or its keys. It also assumes
 * that Spring Boot first reads {@code logging.level} after it has loaded the configuration of the logging system. It
 * reads the class of a properties bean that has a destroy callback, or is closeable, with the ASM that Spring contains,
 * and the private field {@code waitForTasksToCompleteOnShutdown} of Spring's executors. It clears the private field
 * {@code binder} of Spring Boot's {@code ConfigurationPropertiesBinder}.
 *
 * <p>Internal: may change in any release.
 */
@NullMarked
package io.registry.spring.internal.refresh;

import org.jspecify.annotations.NullMarked;
