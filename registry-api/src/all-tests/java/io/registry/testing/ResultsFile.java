package io.registry.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends a line for each test to the file that {@code -Dtests.results} names, from which {@code .ci/run} makes its
 * summary. Surefire's own takes a test that two classes inherit for one, and loses a failure with a huge message.
 */
public final class ResultsFile implements TestExecutionListener {

    private static final int PART_CHARS_MAX = 300;

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        append("SKIPPED", test, reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        var cause = result.getThrowable();
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            append("FAILED", test, cause.map(Throwable::toString).orElse(""));
        } else if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            append("SKIPPED", test, cause.map(Throwable::getMessage).orElse(""));
        } else if (test.isTest()) {
            append("PASSED", test, "");
        }
    }

    private static void append(String outcome, TestIdentifier test, String reason) {
        String file = System.getProperty("tests.results");
        if (file == null) {
            return;
        }
        String owner = test.getSource().orElse(null) instanceof MethodSource method ? method.getClassName() + "#" : "";
        String line = outcome + " " + owner + brief(test.getLegacyReportingName()) + ": " + brief(reason) + "\n";
        // A single write, because several JVMs share the file.
        try (var out = new FileOutputStream(file, true)) {
            out.write(line.getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String brief(String text) {
        return text.substring(0, Math.min(text.length(), PART_CHARS_MAX)).replaceAll("[\\s\\p{Cntrl}]+", " ");
    }
}
