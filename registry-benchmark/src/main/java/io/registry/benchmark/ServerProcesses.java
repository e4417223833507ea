package io.registry.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads CPU time, memory and disk writes, summed over a server's members. What cannot be read is NaN, and a note says why. */
final class ServerProcesses {

    private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s+(\\d+) kB");
    private static final Pattern DIRTIED = Pattern.compile("(?m)^write_bytes: (\\d+)");
    private static final Pattern PAGED_OUT = Pattern.compile("(?m)^pgpgout (\\d+)");
    private static final Path VM_STATISTICS = Path.of("/proc/vmstat");
    private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)");

    private final List<ProcessHandle> processes;
    private final Consumer<String> notes;
    private final Map<Long, CompilerThreads> compilers = new HashMap<>();

    /** @param processes empty if they are not known */
    ServerProcesses(List<ProcessHandle> processes, Consumer<String> notes) {
        this.processes = processes;
        this.notes = notes;
    }

    static ServerProcesses find(Server server, Consumer<String> notes) throws IOException {
        List<ProcessHandle> found = new ArrayList<>();
        for (Server.Member member : server.members()) {
            Optional<ProcessHandle> process = ListeningProcess.find(member.grpc());
            if (process.isEmpty()) {
                notes.accept("no CPU and memory, since no local JVM was found for " + member.authority()
                        + "; --pids names the processes");
                return new ServerProcesses(List.of(), notes);
            }
            found.add(process.get());
        }
        return new ServerProcesses(found.stream().distinct().toList(), notes);
    }

    static boolean isJvm(ProcessHandle process) {
        return process.info()
                .command()
                .filter(command -> command.matches(".*[/\\\\]java(\\.exe)?"))
                .isPresent();
    }

    /** Returns each process on its own. */
    List<ServerProcesses> each() {
        return processes.stream()
                .map(process -> new ServerProcesses(List.of(process), notes))
                .toList();
    }

    List<Long> pids() {
        return processes.stream().map(ProcessHandle::pid).toList();
    }

    /** Returns the CPU time of all threads so far, which Linux counts in steps of 10 ms. */
    double cpuSeconds() {
        double sum = processes.isEmpty() ? Double.NaN : 0;
        for (ProcessHandle process : processes) {
            Optional<Duration> cpu = process.info().totalCpuDuration();
            if (cpu.isEmpty()) {
                return unknown("no CPU, since the system reports none for process " + process.pid());
            }
            sum += cpu.get().toNanos() / 1e9;
        }
        return sum;
    }

    /** Returns the part of {@link #cpuSeconds} that is known to have gone to JIT compilers. */
    double compilerSeconds() {
        return processes.isEmpty()
                ? Double.NaN
                : pids().stream()
                        .mapToDouble(pid -> compilers
                                .computeIfAbsent(pid, CompilerThreads::new)
                                .cpuSeconds())
                        .sum();
    }

    double residentBytes() {
        return 1024 * sumFromProc("status", RESIDENT, "resident memory");
    }

    /**
     * Returns the bytes that Linux has charged as written so far. Each change of a clean page counts for the whole page, which
     * in newer kernels can be far larger than the blocks that then go to the disk.
     */
    double dirtiedBytes() {
        return sumFromProc("io", DIRTIED, "dirtied pages");
    }

    /**
     * Returns the bytes that their machine has sent to its disks so far, for any process and for the file systems' journals.
     * It flushes the cache first, or what a server leaves unsynced would count for a later phase.
     */
    double machineWrittenBytes() throws InterruptedException {
        if (processes.isEmpty()) {
            return Double.NaN;
        }
        try {
            int status = new ProcessBuilder("sync").inheritIO().start().waitFor();
            if (status != 0) {
                return unknown("no bytes written to disk, since the command sync ended with status " + status);
            }
            return 1024.0 * number(PAGED_OUT, Files.readString(VM_STATISTICS));
        } catch (IOException e) {
            return unknown("no bytes written to disk, since they need the command sync and " + VM_STATISTICS);
        }
    }

    private double sumFromProc(String name, Pattern pattern, String figure) {
        double sum = processes.isEmpty() ? Double.NaN : 0;
        for (ProcessHandle process : processes) {
            Path file = Path.of("/proc/" + process.pid() + "/" + name);
            try {
                sum += (double) number(pattern, Files.readString(file));
            } catch (IOException e) {
                return unknown("no " + figure + ", since " + file + " does not give it");
            }
        }
        return sum;
    }

    /** Forces a full collection. A class histogram does that, and has one format for all collectors. */
    double liveHeapBytes(Duration timeout) throws InterruptedException {
        double sum = processes.isEmpty() ? Double.NaN : 0;
        for (ProcessHandle process : processes) {
            // jcmd attaches with a signal that would end any other program.
            if (!isJvm(process)) {
                return unknown("no heap, since process " + process.pid() + " is not a JVM");
            }
            try {
                sum += number(HISTOGRAM_TOTAL, classHistogram(process, timeout));
            } catch (IOException e) {
                return unknown("no heap, since jcmd failed for process " + process.pid() + ": " + e.getMessage());
            }
        }
        return sum;
    }

    private static String classHistogram(ProcessHandle process, Duration timeout)
            throws IOException, InterruptedException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        Path output = Files.createTempFile("registry-benchmark", ".txt");
        try {
            Process running = new ProcessBuilder(jcmd.toString(), Long.toString(process.pid()), "GC.class_histogram")
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                if (!running.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                    throw new IOException("no result within " + timeout.toSeconds() + " s");
                }
            } finally {
                running.destroyForcibly();
            }
            return Files.readString(output);
        } finally {
            Files.delete(output);
        }
    }

    private static long number(Pattern pattern, String text) throws IOException {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.find()) {
            throw new IOException(String.join(" ", text.lines().limit(2).toList()));
        }
        return Long.parseLong(matcher.group(1));
    }

    private double unknown(String reason) {
        notes.accept(reason);
        return Double.NaN;
    }
}
