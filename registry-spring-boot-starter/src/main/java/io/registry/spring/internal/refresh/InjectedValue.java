package io.registry.spring.internal.refresh;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.MethodParameter;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.ParserContext;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.SimpleEvaluationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A field or parameter that Spring fills from a {@code @Value} when it creates a bean. */
record InjectedValue(String text, List<ConfigurationPropertyName> keys, DependencyDescriptor target) {

    private static final Logger log = LoggerFactory.getLogger(InjectedValue.class);

    static List<InjectedValue> allOf(String name, Class<?> beanClass, ConfigurableListableBeanFactory beans) {
        Class<?> type = ClassUtils.getUserClass(beanClass);
        List<InjectedValue> found = new ArrayList<>();
        try {
            Method factory = BeanTraits.factoryMethod(name, beans);
            if (factory != null) {
                addParameters(factory, found);
            } else if (!LiveValues.isImmutable(beans, name)) {
                List<Constructor<?>> constructors = Stream.of(type.getDeclaredConstructors())
                        .filter(each -> !each.isSynthetic())
                        .toList();
                constructors.stream()
                        .filter(each -> constructors.size() == 1 || each.isAnnotationPresent(Autowired.class))
                        .forEach(each -> addParameters(each, found));
            }
            ReflectionUtils.doWithFields(
                    type,
                    field -> add(field, new DependencyDescriptor(field, true), found),
                    field -> field.isAnnotationPresent(Value.class)
                            && !Modifier.isStatic(field.getModifiers())
                            && !type.isRecord());
            ReflectionUtils.doWithMethods(
                    type,
                    method -> addParameters(method, found),
                    method -> !Modifier.isStatic(method.getModifiers())
                            && (method.isAnnotationPresent(Value.class)
                                    || method.isAnnotationPresent(Autowired.class)));
        } catch (IllegalStateException | LinkageError e) {
            log.debug("a member of {} needs an absent library", type.getName(), e);
        }
        return found;
    }

    private static void addParameters(Executable executable, List<InjectedValue> found) {
        Stream.of(executable.getParameters())
                .forEach(parameter -> add(
                        parameter.isAnnotationPresent(Value.class) ? parameter : executable,
                        new DependencyDescriptor(MethodParameter.forParameter(parameter), true),
                        found));
    }

    private static void add(AnnotatedElement annotated, DependencyDescriptor target, List<InjectedValue> found) {
        Value value = annotated.getAnnotation(Value.class);
        if (value != null) {
            found.add(new InjectedValue(
                    value.value(), PropertyCopy.keysIn(annotated).toList(), target));
        }
    }

    /** Resolves and converts the value as a start would, as far as that has no side effect. Throws if that fails. */
    void check(ConfigurableListableBeanFactory beans) {
        String resolved = beans.resolveEmbeddedValue(text);
        // The conversion to a stream opens it.
        if (resolved == null || AutoCloseable.class.isAssignableFrom(target.getDependencyType())) {
            return;
        }
        if (!resolved.contains("#{")) {
            beans.resolveDependency(target, null);
            return;
        }
        @Nullable Object value;
        try {
            value = new SpelExpressionParser()
                    .parseExpression(resolved, ParserContext.TEMPLATE_EXPRESSION)
                    .getValue(SimpleEvaluationContext.forReadOnlyDataBinding()
                            .withInstanceMethods()
                            .build());
        } catch (EvaluationException e) {
            // It needs more than literals, such as a bean or a static method.
            return;
        }
        beans.getTypeConverter().convertIfNecessary(value, target.getDependencyType(), target.getTypeDescriptor());
    }
}
