package io.registry.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends a line for each test to the file that {@code -Dtests.results} names, from which {@code .ci/run} makes its
 * summary. Surefire's own takes a test that two classes inherit for one, and loses a failure with a huge message.
 * Each top-level class gets a line too, with its milliseconds and its tags.
 */
public final class ResultsFile implements TestExecutionListener {

    private static final int PART_CHARS_MAX = 300;

    private final Map<TestIdentifier, Long> startNanos = new ConcurrentHashMap<>();

    @Override
    public void executionStarted(TestIdentifier test) {
        // The first segment is the engine.
        if (test.getUniqueIdObject().getSegments().size() == 2) {
            startNanos.put(test, System.nanoTime());
        }
    }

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
        Long start = startNanos.remove(test);
        if (start != null && test.getSource().orElse(null) instanceof ClassSource source) {
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            String tags =
                    test.getTags().stream().map(tag -> " " + tag.getName()).collect(Collectors.joining());
            append("TIME " + millis + " " + source.getClassName() + tags);
        }
    }

    private static void append(String outcome, TestIdentifier test, String reason) {
        String owner = test.getSource().orElse(null) instanceof MethodSource method ? method.getClassName() + "#" : "";
        append(outcome + " " + owner + brief(test.getLegacyReportingName()) + ": " + brief(reason));
    }

    private static void append(String line) {
        String file = System.getProperty("tests.results");
        if (file == null) {
            return;
        }
        // A single write, because several JVMs share the file.
        try (var out = new FileOutputStream(file, true)) {
            out.write((line + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String brief(String text) {
        return text.substring(0, Math.min(text.length(), PART_CHARS_MAX)).replaceAll("[\\s\\p{Cntrl}]+", " ");
    }
}
