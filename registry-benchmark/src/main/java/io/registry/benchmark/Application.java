package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A process of a {@link Program}. */
final class Application implements AutoCloseable {

    private final Program program;
    private final Path log;
    private final Target target;
    private final ChildJvm jvm;

    Application(Program program, Path applications, Target target) {
        this.program = program;
        this.log = program.log(applications);
        this.target = target;
        this.jvm = new ChildJvm(program.command(applications), target.timeout());
    }

    /** Waits for the answer. */
    String ask(Object... words) {
        try {
            return jvm.ask(Stream.of(words)
                    .map(word -> URLEncoder.encode(word.toString(), UTF_8))
                    .collect(joining(" ")));
        } catch (BenchmarkException e) {
            throw failure(words[0] + ": " + e.getMessage());
        }
    }

    BenchmarkException failure(String cause) {
        return new BenchmarkException(program + ", " + cause + "; see " + log);
    }

    /** Returns the CPU time of the whole process so far. */
    double cpuSeconds() {
        return new ServerProcesses(
                        List.of(jvm.handle()),
                        note -> target.table().note(target.server().name(), note))
                .cpuSeconds();
    }

    /** Waits for the end of the process, which would disturb the next one. */
    @Override
    public void close() {
        jvm.close();
        jvm.handle().onExit().join();
    }
}
