package io.registry.benchmark.application;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;

/**
 * Answers the benchmark's requests, one at a time, in the form that its {@code ChildJvm} reads. It uses only the JDK, and
 * little of that, so that a program's start is that of its libraries.
 */
abstract class Program {

    static final String GROUP = "DEFAULT_GROUP";

    /**
     * What a program does at its start.
     *
     * @param user empty for no login
     * @param entry the entry to read and watch
     * @param name the service in which to register {@code ip}
     * @param provider the service to look up
     */
    record Start(String servers, String user, String password, String entry, String name, String ip, String provider) {}

    /** Returns what {@link #found} makes of the entry and the provider. */
    abstract String start(Start start) throws Exception;

    /** Answers any other request. */
    String answer(List<String> words) throws Exception {
        throw new IllegalArgumentException("unknown request: " + words.get(0));
    }

    /** Returns the first line of the entry, and the number of the provider's instances. */
    static String found(String text, List<?> instances) {
        return String.join(" ", text.split("\n", 2)[0], Integer.toString(instances.size()));
    }

    /** Ends the process when its stdin ends, so that it never outlives the benchmark. */
    final void serve() throws IOException {
        PrintStream out = System.out;
        System.setOut(System.err);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            List<String> words = new ArrayList<>();
            for (String word : line.split(" ", -1)) {
                words.add(URLDecoder.decode(word, UTF_8));
            }
            String id = words.remove(0);
            try {
                out.println(String.join(" ", id, "ok", words.get(0).equals("start") ? start(words) : answer(words)));
            } catch (Exception | Error e) {
                e.printStackTrace();
                out.println(String.join(" ", id, "failed", e.toString().replace('\n', ' ')));
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private String start(List<String> words) throws Exception {
        return start(new Start(
                words.get(1), words.get(2), words.get(3), words.get(4), words.get(5), words.get(6), words.get(7)));
    }
}
