package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

class CallObserverTest {

    /** Spring loads the types in all methods of a bean, and on Spring Boot 3.5 the load balancer works without the web. */
    @Test
    void itsMethodsNameNoTypeOfSpringWeb() {
        assertThat(CallObserver.class.getDeclaredMethods())
                .extracting(Method::toString)
                .noneMatch(method -> method.contains("org.springframework.http."));
    }
}
