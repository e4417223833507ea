package io.registry.testing;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;
import org.opentest4j.TestAbortedException;

/** Adds to a failure the name of the file in which Maven keeps the test's output, and marks the place in that file. */
public final class OutputFileNote implements TestWatcher, AfterAllCallback {

    @Override
    public void testFailed(ExtensionContext context, @Nullable Throwable failure) {
        if (failure == null || failure instanceof TestAbortedException) {
            return;
        }
        System.out.println("FAILED: " + context.getDisplayName());
        Class<?> test = context.getRequiredTestClass();
        String reports = test.getNestHost().getName().endsWith("Test") ? "surefire-reports" : "failsafe-reports";
        String file = test.getName() + System.getProperty("tests.report-suffix", "") + "-output.txt";
        failure.addSuppressed(new Note(Path.of("target", reports, file)));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        testFailed(context, context.getExecutionException().orElse(null));
    }

    private static final class Note extends Exception {
        Note(Path file) {
            super("the test's output is in " + file.toAbsolutePath(), null, false, false);
        }
    }
}
