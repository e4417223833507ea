package io.registry.example;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command of a {@code console} block in the manual, with the output below it.
 *
 * <p>A command starts with {@code "$ curl "} or {@code "$ bin/registry "}, and continues after a backslash. In the output, white space is ignored,
 * {@code …} stands for any text, and a time in milliseconds for any other time. The line in which a write names its server is not shown.
 *
 * @param place the page and the line of the block
 */
record ShellExample(String place, String command, String output) {

    private static final String SHOWN_SERVER = "http://127.0.0.1:8848/";

    /** None of these commands starts a server or calls a second one. */
    private static final Pattern OWN = Pattern.compile(
            "\\$ bin/registry (config|user|role|permission|token|drain|undrain|disable|enable|zone|traffic) (?!.*--server).*");

    /** None of these options can send a request elsewhere. */
    private static final Set<String> FLAGS = Set.of("-NG");

    private static final Set<String> OPTIONS = Set.of("-X", "-H", "-u", "-o", "-d", "-F", "--data-urlencode");

    /** The words that every shell passes on unchanged. */
    private static final Pattern WORD = Pattern.compile("'[^']*'|\"[\\w:/.,=@?&*{} -]*\"|[\\w:/.,=@-]+");

    static List<ShellExample> in(Page page) {
        List<ShellExample> examples = new ArrayList<>();
        for (Page.Block block : page.blocks("console")) {
            for (String step : block.content().replace("\\\n", " ").split("(?m)^(?= *\\$ )", -1)) {
                String[] lines = step.split("\n", 2);
                examples.add(new ShellExample(page + ":" + block.line(), lines[0].strip(), lines[1].strip()));
            }
        }
        return examples;
    }

    /**
     * Returns the command line for a process, with the given server in place of the shown one.
     *
     * @throws IllegalArgumentException if the command could do anything but call that server
     */
    List<String> commandFor(String serverAddr) {
        if (OWN.matcher(command).matches()) {
            Path script = Repository.root()
                    .resolve("registry-server/target/bin/registry")
                    .toAbsolutePath();
            List<String> line = new ArrayList<>(List.of(script.toString()));
            line.addAll(arguments());
            line.add("--server=" + serverAddr);
            return line;
        }
        if (!command.startsWith("$ curl ")) {
            throw invalid(command, "$ curl, or " + OWN);
        }
        // No .curlrc and no proxy from the environment.
        List<String> line = new ArrayList<>(List.of("curl", "-q", "--noproxy", "*", "-sS"));
        for (Iterator<String> words = arguments().iterator(); words.hasNext(); ) {
            String word = words.next();
            if (word.startsWith(SHOWN_SERVER)) {
                line.add("http://" + serverAddr + "/" + word.substring(SHOWN_SERVER.length()));
            } else if (FLAGS.contains(word)) {
                line.add(word);
            } else if (OPTIONS.contains(word) && words.hasNext()) {
                line.addAll(List.of(word, words.next()));
            } else {
                throw invalid(word, "a URL under " + SHOWN_SERVER + ", " + FLAGS + ", or " + OPTIONS + " with a value");
            }
        }
        return line;
    }

    /** Returns whether the request is a GET, which may be repeated. */
    boolean reads() {
        List<String> words = arguments();
        return command.startsWith("$ curl ")
                && !words.contains("-X")
                && (words.contains("-NG")
                        || Stream.of("-d", "-F", "--data-urlencode").noneMatch(words::contains));
    }

    boolean shows(String actual) {
        String expected =
                Stream.of(normalize(output).split("…", -1)).map(Pattern::quote).collect(Collectors.joining(".*?"));
        return normalize(actual.replaceFirst("(?m)^writing to .*", "")).matches(expected);
    }

    private List<String> arguments() {
        String arguments = command.split(" ", 3)[2];
        String rest = WORD.matcher(arguments).replaceAll("").strip();
        if (!rest.isEmpty()) {
            throw invalid(rest, "such characters only in single quotes");
        }
        return WORD.matcher(arguments)
                .results()
                .map(word -> word.group().replaceFirst("(?s)^['\"](.*).$", "$1"))
                .toList();
    }

    private static String normalize(String text) {
        return text.replaceAll("\\s", "").replaceAll("(?<!\\d)\\d{13}(?!\\d)", "TIME");
    }

    private IllegalArgumentException invalid(String found, String expected) {
        return new IllegalArgumentException(place + ": " + found + " (expected: " + expected + ")");
    }
}
