package io.registry.benchmark;

import java.io.PrintWriter;
import java.io.StringWriter;

/** What the command printed and returned. */
record Outcome(int exitCode, String out, String err) {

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
