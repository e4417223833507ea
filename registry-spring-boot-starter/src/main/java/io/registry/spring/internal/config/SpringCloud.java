package io.registry.spring.internal.config;

import org.springframework.util.ClassUtils;

/** Tells whether the classes that need spring-cloud-context may be used. */
final class SpringCloud {

    static final boolean PRESENT = ClassUtils.isPresent(
            "org.springframework.cloud.context.scope.refresh.RefreshScope", SpringCloud.class.getClassLoader());

    private SpringCloud() {}
}
