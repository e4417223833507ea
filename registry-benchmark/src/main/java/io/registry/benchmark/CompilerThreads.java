package io.registry.benchmark;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The CPU time of a JVM's JIT compilers, from Linux's {@code /proc}. Elsewhere it is 0. */
final class CompilerThreads {

    private static final double TICKS_PER_SECOND = 100;

    private final File tasks;
    private final Set<String> ignored = new HashSet<>();

    /** Keeps the last reading of a thread that has ended. HotSpot ends only those that have been idle. */
    private final Map<String, Long> ticks = new HashMap<>();

    CompilerThreads(long pid) {
        this.tasks = new File("/proc/" + pid + "/task");
    }

    double cpuSeconds() {
        String[] threads = tasks.list();
        for (String thread : threads == null ? new String[0] : threads) {
            if (!ignored.contains(thread) && !readIfCompiler(thread)) {
                ignored.add(thread);
            }
        }
        return ticks.values().stream().mapToLong(Long::longValue).sum() / TICKS_PER_SECOND;
    }

    private boolean readIfCompiler(String thread) {
        String stat;
        try {
            stat = Files.readString(tasks.toPath().resolve(thread + "/stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException endedMeanwhile) {
            return false;
        }
        if (!stat.contains(" CompilerThre)")) {
            return false;
        }
        // User and system time are the 12th and 13th field after the name.
        String[] fields = stat.substring(stat.lastIndexOf(')')).split(" ", -1);
        ticks.put(thread, Long.parseLong(fields[12]) + Long.parseLong(fields[13]));
        return true;
    }
}
