package io.registry.benchmark;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Stream;

/** What the command printed and returned. */
record Outcome(int exitCode, String out, String err) {

    /** Returns the cells of a row of the table. */
    List<String> row(String name) {
        return out.lines()
                .filter(line -> line.startsWith("| " + name))
                .flatMap(line -> Stream.of(line.split("\\|")).skip(2))
                .map(String::strip)
                .toList();
    }

    static Outcome of(String arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Benchmark.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.split(" ", -1));
        return new Outcome(exitCode, out.toString(), err.toString());
    }
}
