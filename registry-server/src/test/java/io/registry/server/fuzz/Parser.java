package io.registry.server.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * A parser as a fuzzer sees it. It may read its input or refuse it; any other exception is a finding.
 *
 * @param refusals the exceptions that its callers expect for bad input
 * @param seeds inputs to start from
 */
@NullMarked
record Parser(String name, List<Class<?>> refusals, List<byte[]> seeds, ThrowingConsumer<byte[]> reader) {

    /** A method that may be private to its class or package, as most parsers are. */
    record Hidden(Method method) {

        /** {@code name} is a class below {@code io.registry}, {@code #} and a method. */
        static Hidden named(String name) {
            String[] parts = name.split("#", 2);
            List<Method> methods = ReflectionSupport.findMethods(
                    type(parts[0]), each -> each.getName().equals(parts[1]), HierarchyTraversalMode.TOP_DOWN);
            // Of several overloads, the private ones are helpers.
            return new Hidden(methods.stream()
                    .min(Comparator.comparing(each -> Modifier.isPrivate(each.getModifiers())))
                    .orElseThrow(() -> new AssertionError("no method " + name)));
        }

        @Nullable
        Object call(@Nullable Object... arguments) {
            return callOn(null, arguments);
        }

        @Nullable
        Object callOn(@Nullable Object target, @Nullable Object... arguments) {
            return ReflectionSupport.invokeMethod(method, target, arguments);
        }
    }

    static Class<?> type(String name) {
        return ReflectionSupport.tryToLoadClass("io.registry." + name).getNonNullOrThrow(IllegalArgumentException::new);
    }

    static Object create(String type, Object... arguments) throws ReflectiveOperationException {
        Constructor<?> only = type(type).getDeclaredConstructors()[0];
        only.setAccessible(true);
        return only.newInstance(arguments);
    }

    static Parser ofText(String name, List<Class<?>> refusals, ThrowingConsumer<String> reader, String... seeds) {
        return new Parser(name, refusals, Seeds.of(seeds), bytes -> reader.accept(new String(bytes, UTF_8)));
    }

    /** For a static method that takes only a text. */
    static Parser ofText(String method, List<Class<?>> refusals, String... seeds) {
        return ofText(method, refusals, Hidden.named(method)::call, seeds);
    }

    /** For a static method that takes only bytes. */
    static Parser ofBytes(String method, List<Class<?>> refusals, List<byte[]> seeds) {
        return new Parser(method, refusals, seeds, Hidden.named(method)::call);
    }

    /** Returns false if the input is refused. */
    boolean reads(byte[] input) throws Throwable {
        try {
            reader.accept(input);
            return true;
        } catch (Exception e) {
            if (refusals.stream().noneMatch(refusal -> refusal.isInstance(e))) {
                throw e;
            }
            return false;
        }
    }
}
