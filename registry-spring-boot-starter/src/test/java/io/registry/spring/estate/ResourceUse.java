package io.registry.spring.estate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;

/** Samples what the server's process holds, and checks that it levels off. */
final class ResourceUse {

    /** The first third is the warm-up, and the last third is compared with the second. */
    static final int SAMPLES = 9;

    private static final int THIRD = SAMPLES / 3;
    private static final long MEGABYTE = 1 << 20;

    /** The manual's bound for the Raft files with a state of 2 MB, and the audit log. */
    private static final long DISK_BYTES_MAX = 46 * MEGABYTE;

    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    record Sample(long heapBytes, long directBytes, long threads, long descriptors, long diskBytes) {}

    private final FaultyRegistry registry;
    private final List<Sample> samples = new ArrayList<>();

    ResourceUse(FaultyRegistry registry) {
        this.registry = registry;
    }

    Sample sample() {
        assertThat(diskBytes()).as("the data directory with its Raft log").isLessThan(DISK_BYTES_MAX);
        emptyRaftLog();
        await("abandoned streams end")
                .atMost(WAIT_MAX)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> sum(metrics(), "registry_change_streams") == 0);
        registry.collectGarbage();
        String metrics = metrics();
        Sample sample = new Sample(
                // The serial collector has moved all that is alive there.
                sum(metrics, "jvm_memory_used_bytes.*Tenured Gen"),
                sum(metrics, "jvm_buffer_memory_used_bytes.*direct"),
                sum(metrics, "jvm_threads_live_threads"),
                sum(metrics, "process_files_open_files"),
                diskBytes());
        samples.add(sample);
        return sample;
    }

    void assertLevel() {
        assertSoftly(softly -> {
            assertLevel(softly, "heap", Sample::heapBytes, 2 * MEGABYTE);
            assertLevel(softly, "direct memory", Sample::directBytes, 4 * MEGABYTE);
            assertLevel(softly, "threads", Sample::threads, 10);
            assertLevel(softly, "descriptors", Sample::descriptors, 20);
            assertLevel(softly, "disk", Sample::diskBytes, MEGABYTE);
        });
    }

    /** A leak raises the minimum, which a passing peak does not. */
    private void assertLevel(SoftAssertions softly, String resource, ToLongFunction<Sample> measure, long tolerance) {
        List<Long> values = samples.stream().map(measure::applyAsLong).toList();
        long growth =
                Collections.min(values.subList(2 * THIRD, SAMPLES)) - Collections.min(values.subList(THIRD, 2 * THIRD));
        softly.assertThat(growth).as("the growth of %s in %s", resource, values).isLessThanOrEqualTo(tolerance);
    }

    /** The log grows and shrinks by many megabytes, on disk and in the heap. A purge replaces it with a snapshot. */
    private void emptyRaftLog() {
        long before = lastErasureMillis();
        String entry = "?groupName=SAMPLE&dataId=purged";
        registry.administer("POST", "/v3/admin/cs/config" + entry + "&content=" + samples.size());
        registry.administer("DELETE", "/v3/admin/cs/history" + entry);
        await("the log is erased").atMost(WAIT_MAX).until(() -> lastErasureMillis() > before);
    }

    private long lastErasureMillis() {
        return files(registry.dataDirectory().toFile())
                .filter(file -> file.getName().equals("last-purge"))
                .mapToLong(File::lastModified)
                .max()
                .orElse(0);
    }

    private String metrics() {
        return registry.administer("GET", "/actuator/prometheus");
    }

    private static long sum(String metrics, String series) {
        return metrics.lines()
                .filter(line -> line.matches(series + "\\b.*"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Long::sum)
                .orElseThrow(() -> new AssertionError("no metric matches " + series));
    }

    private long diskBytes() {
        return files(registry.dataDirectory().toFile()).mapToLong(File::length).sum();
    }

    /** Unlike {@code Files.walk}, this tolerates that the server deletes a file meanwhile. */
    private static Stream<File> files(File file) {
        File[] children = file.listFiles();
        return children == null ? Stream.of(file) : Stream.of(children).flatMap(ResourceUse::files);
    }
}
