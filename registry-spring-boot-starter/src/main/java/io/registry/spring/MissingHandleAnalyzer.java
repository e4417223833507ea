package io.registry.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.Order;

/** Says which classes have a {@link Live}. Spring Boot's own analysis would advise to define one. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class MissingHandleAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable failure, NoSuchBeanDefinitionException cause) {
        ResolvableType type = cause.getResolvableType();
        if (type == null || type.resolve() != Live.class || cause.getNumberOfBeansFound() > 0) {
            return null;
        }
        return new FailureAnalysis(
                "There is no handle for " + type.getGeneric()
                        + " (expected: a @ConfigurationProperties record, or a class that is bound by its constructor).",
                "Make it such a class, and name it in @EnableConfigurationProperties or use @ConfigurationPropertiesScan."
                        + " Inject a class with setters directly.",
                cause);
    }
}
