package io.registry.server.testkit;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives tests one server with default settings, the same for all that run in one JVM, since a start is dear.
 * Tests keep apart by their service names ({@link Unique}). The build gives each class to JUnit by itself, so what
 * belongs to one execution of JUnit would end with the class: the server belongs to the session.
 */
public final class SharedServer implements ParameterResolver {

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestServer.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getStore(StoreScope.LAUNCHER_SESSION, ExtensionContext.Namespace.create(SharedServer.class))
                .computeIfAbsent(TestServer.class, key -> TestServer.start(), TestServer.class);
    }
}
