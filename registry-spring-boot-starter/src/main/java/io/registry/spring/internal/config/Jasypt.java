package io.registry.spring.internal.config;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Has jasypt-spring-boot wrap new property sources, so that they decrypt {@code ENC(...)} values. By itself it does so
 * only on the event of a change, when the beans are already bound.
 */
final class Jasypt {

    /** The prefix of its settings, which it reads only once. */
    static final String SETTINGS = "jasypt.encryptor.";

    private static final String CONVERTER = "encryptablePropertySourceConverter";

    private Jasypt() {}

    /** Does nothing in an application without the library. */
    static void wrap(MutablePropertySources sources, BeanFactory beans) {
        if (beans.containsBean(CONVERTER)) {
            Object converter = beans.getBean(CONVERTER);
            ReflectionUtils.invokeMethod(
                    ClassUtils.getMethod(converter.getClass(), "convertPropertySources", MutablePropertySources.class),
                    converter,
                    sources);
        }
    }
}
