package io.registry.spring;

import io.registry.junit.Registry;

/** One server for the test classes of a JVM, with which it ends. Tests use names of their own and mend their faults. */
public final class SharedRegistry {

    public static final Registry SERVER = Registry.started();

    private SharedRegistry() {}
}
