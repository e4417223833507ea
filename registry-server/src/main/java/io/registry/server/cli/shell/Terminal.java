package io.registry.server.cli.shell;

import io.registry.api.text.SavedText;
import io.registry.server.codec.UntrustedText;
import java.io.Console;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The streams, environment and clock of a command. Output is UTF-8 in any locale, except on a console of Windows.
 *
 * <p>From Java 19 on, such a console gets its code page only if neither input nor output is redirected.
 *
 * @param attached the streams that are a terminal
 */
public record Terminal(
        InputStream in, PrintStream out, PrintStream err, Map<String, String> environment, Set<Channel> attached) {

    public static final boolean WINDOWS = File.separatorChar == '\\';

    private static final int LINE_MAX = 2_000;
    private static final int FILE_TYPE_BITS = 0xf000;
    private static final int CHARACTER_DEVICE = 0x2000;

    public enum Channel {
        IN(0),
        OUT(1),
        ERR(2);

        private final int descriptor;

        Channel(int descriptor) {
            this.descriptor = descriptor;
        }

        /** The JDK only tells whether both input and output are a terminal. */
        private boolean isTerminal() {
            try {
                Path device = Path.of("/dev/fd", Integer.toString(descriptor));
                return ((Integer) Files.getAttribute(device, "unix:mode") & FILE_TYPE_BITS) == CHARACTER_DEVICE
                        && !Files.isSameFile(device, Path.of("/dev/null"));
            } catch (IOException | UnsupportedOperationException e) {
                return isConsole();
            }
        }

        /** For a system without {@code /dev/fd}. Before Java 19, an output has this property only if it is a terminal. */
        private boolean isConsole() {
            return this != IN && Runtime.version().feature() < 19
                    ? System.getProperty(this == OUT ? "sun.stdout.encoding" : "sun.stderr.encoding") != null
                    : hasConsole();
        }
    }

    /** Returns whether both input and output are a terminal. Before Java 22 a console implies that. */
    @SuppressWarnings("SystemConsoleNull") // A non-null console is checked with isTerminal.
    public static boolean hasConsole() {
        Console console = System.console();
        try {
            return console != null
                    && (boolean) Console.class.getMethod("isTerminal").invoke(console);
        } catch (NoSuchMethodException e) {
            return true;
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }

    public static Terminal ofProcess() {
        Set<Channel> attached = new HashSet<>();
        for (Channel channel : Channel.values()) {
            if (channel.isTerminal()) {
                attached.add(channel);
            }
        }
        return new Terminal(
                System.in,
                printing(System.out, attached.contains(Channel.OUT)),
                printing(System.err, attached.contains(Channel.ERR)),
                System.getenv(),
                attached);
    }

    /** A console of Windows has a code page such as GBK, in which the JVM's own streams write. */
    private static PrintStream printing(PrintStream stream, boolean isTerminal) {
        return WINDOWS && isTerminal ? stream : new PrintStream(stream, true, StandardCharsets.UTF_8);
    }

    /** Returns the empty text for a variable that is not set. */
    public String variable(String name) {
        return environment.getOrDefault(name, "");
    }

    /** Returns an option if it is given, or else a variable if that is set, or else the default. */
    public String setting(String option, String variable, String otherwise) {
        String value = SavedText.stripBom(option.isEmpty() ? variable(variable) : option)
                .strip();
        return value.isEmpty() ? otherwise : value;
    }

    /** Refuses a variable that is set but empty, unless its option is given. Pipelines set an undefined value so. */
    void refuseEmpty(String option, String variable, String expected) throws UsageError {
        if (environment.containsKey(variable) && setting(option, variable, "").isEmpty()) {
            throw new UsageError(variable + ": set but empty (expected: " + expected + ")");
        }
    }

    /** Prints a line of the result. */
    public void print(String line) {
        out.println(Printable.line(UntrustedText.truncate(line, LINE_MAX)));
    }

    /** Prints a line to standard error. */
    public void note(String line) {
        err.println(Printable.line(UntrustedText.truncate(line, LINE_MAX)));
    }

    /** Prints a text exactly, unless it goes to a terminal. */
    public void printText(String text) {
        out.print(attached.contains(Channel.OUT) ? Printable.text(text.endsWith("\n") ? text : text + "\n") : text);
    }

    public void printJson(JsonNode json) {
        out.println(Printable.text(json.toString()));
    }

    /** Asks a question. Only "y" and "yes" agree. */
    public boolean confirm(String question) throws IOException {
        err.print(Printable.line(question) + " [y/N] ");
        StringBuilder answer = new StringBuilder();
        for (int c = in.read(); c >= 0 && c != '\n' && answer.length() < LINE_MAX; c = in.read()) {
            answer.append((char) c);
        }
        return answer.toString().strip().matches("(?i)y(es)?");
    }

    /** Returns null if nobody can be asked. */
    @SuppressWarnings("SystemConsoleNull") // A missing console and missing input are handled alike.
    @Nullable
    String askPassword(String user) {
        Console console = attached.contains(Channel.IN) ? System.console() : null;
        char[] typed = console == null ? null : console.readPassword("password of %s: ", user);
        return typed == null ? null : new String(typed);
    }

    public long nanos() {
        return System.nanoTime();
    }

    public long wallMillis() {
        return System.currentTimeMillis();
    }

    public String timeOfDay() {
        return DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT).format(LocalTime.now(ZoneId.systemDefault()));
    }
}
