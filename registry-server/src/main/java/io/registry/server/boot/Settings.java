package io.registry.server.boot;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.CommandLinePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.unit.DataSize;

/**
 * What was set from outside, by file, environment variable, system property or command line, read one by one with its
 * rule. Each refusal names the property, the value, the rule and where the value comes from; {@link #refuseUnknown()}
 * refuses what nobody has asked for, and {@link #doubts()} tells what is probably not as it was meant.
 *
 * <p>Names are compared without regard to case and dashes. A name from an environment variable has no dots either:
 * {@code REGISTRY_GRPC_SDK_PORT} and {@code REGISTRY_GRPC_SDKPORT} both mean {@code registry.grpc.sdk-port}.
 *
 * <p><b>Threading</b>: one thread, at the start.
 */
final class Settings {

    private static final String PREFIX = "registry.";

    private static final int SHOWN_MAX = 100;

    /** A byte-order mark, with which editors begin a file that holds one value. */
    private static final String MARK = "\ufeff";

    /** How the names begin that the framework reads, and two that are whole. */
    private static final Pattern OF_SPRING = Pattern.compile("(spring|server|management|logging)\\..*|debug|trace");

    /** One value; the strength is the place of its source, 0 being the strongest. */
    private record Given(String name, String value, String origin, int strength) {

        /** Returns the value for one line of a log: short, without control characters, and never a secret. */
        String shown() {
            if (name.toLowerCase(Locale.ROOT).matches(".*(secret|password|token).*")) {
                return "***";
            }
            String line = value.replaceAll("\\p{Cntrl}", " ");
            return line.length() <= SHOWN_MAX ? line : line.substring(0, SHOWN_MAX) + "...";
        }
    }

    private final Map<String, Given> byDots = new TreeMap<>();
    private final Map<String, Given> byLetters = new TreeMap<>();
    private final Map<String, Given> others = new TreeMap<>();
    private final Set<String> arguments = new HashSet<>();
    private final Map<String, String> read = new LinkedHashMap<>();

    /** Collects what the environment holds; of two sources that set the same name the stronger one counts. */
    static Settings of(ConfigurableEnvironment environment) {
        Settings settings = new Settings();
        int strength = 0;
        for (PropertySource<?> source : environment.getPropertySources()) {
            strength++;
            if (!(source instanceof EnumerablePropertySource<?> listed)) {
                continue;
            }
            boolean variables = listed instanceof SystemEnvironmentPropertySource;
            for (String name : listed.getPropertyNames()) {
                Object value = listed.getProperty(name);
                if (listed instanceof CommandLinePropertySource<?>) {
                    settings.arguments.add(dots(name));
                }
                if (value != null) {
                    settings.add(
                            name,
                            environment.resolvePlaceholders(value.toString()),
                            variables,
                            listed.getName(),
                            strength);
                }
            }
        }
        return settings;
    }

    /** Collects the given properties, as if from one file. */
    static Settings of(Map<String, String> properties) {
        Settings settings = new Settings();
        properties.forEach((name, value) -> settings.add(name, value, false, "properties", 0));
        return settings;
    }

    private void add(String name, String given, boolean variable, String source, int strength) {
        String value = given.startsWith(MARK) ? given.substring(MARK.length()) : given;
        String lower = name.toLowerCase(Locale.ROOT);
        if (variable) {
            boolean ours =
                    lower.startsWith("registry_") || lower.equals("server_port") || lower.equals("server_address");
            if (ours && !isServiceLink(lower, value)) {
                byLetters.putIfAbsent(letters(lower), new Given(name, value, "environment variable " + name, strength));
            }
        } else if (lower.startsWith(PREFIX) || lower.equals("server.port") || lower.equals("server.address")) {
            byDots.putIfAbsent(dots(lower), new Given(name, value, source, strength));
        } else {
            others.putIfAbsent(dots(lower), new Given(name, value, source, strength));
        }
    }

    /**
     * Kubernetes gives every container variables that describe the services of its namespace, also one that is called
     * "registry". They are not meant for us.
     */
    private static boolean isServiceLink(String lower, String value) {
        return lower.matches(".*_service_(host|port)(_.*)?")
                || lower.matches(".*_port_\\d+_(tcp|udp|sctp)(_.*)?")
                || (lower.endsWith("_port") && value.matches("(tcp|udp|sctp)://.*"));
    }

    /** Returns a port; 0 means any free one. */
    int port(String name, int standard) {
        return whole(name, standard, 0, 65_535);
    }

    /** Returns a whole number within bounds, both included. */
    int whole(String name, int standard, int min, int max) {
        Given given = take(name, String.valueOf(standard));
        if (given == null) {
            if (!inside(standard, min, max)) {
                throw refusal(name, standard + " by default", range(min, max), null);
            }
            return standard;
        }
        try {
            int value = Integer.parseInt(given.value().trim());
            if (inside(value, min, max)) {
                return value;
            }
        } catch (NumberFormatException e) {
            // refused below, like a number out of bounds
        }
        throw refusal(name, given.value(), range(min, max), given);
    }

    /** Returns a time within bounds, both included. A bare number is in milliseconds. */
    Duration time(String name, Duration standard, Duration min, Duration max) {
        Given given = take(name, brief(standard));
        if (given == null) {
            return standard;
        }
        try {
            Duration value = DurationStyle.detectAndParse(given.value().trim());
            if (value.compareTo(min) >= 0 && value.compareTo(max) <= 0) {
                return value;
            }
        } catch (IllegalArgumentException | ArithmeticException e) {
            // refused below, like a time out of bounds
        }
        throw refusal(
                name,
                given.value(),
                "a time from " + brief(min) + " to " + brief(max) + ", such as " + brief(standard),
                given);
    }

    /** Returns a number of bytes within bounds, both included. A bare number is in bytes. */
    int bytes(String name, DataSize standard, DataSize min, DataSize max) {
        Given given = take(name, brief(standard));
        if (given == null) {
            return Math.toIntExact(standard.toBytes());
        }
        try {
            DataSize value = DataSize.parse(given.value().trim().toUpperCase(Locale.ROOT));
            if (value.compareTo(min) >= 0 && value.compareTo(max) <= 0) {
                return Math.toIntExact(value.toBytes());
            }
        } catch (IllegalArgumentException | ArithmeticException e) {
            // refused below, like a size out of bounds
        }
        throw refusal(
                name,
                given.value(),
                "a size from " + brief(min) + " to " + brief(max) + ", such as " + brief(standard),
                given);
    }

    /** Returns true or false. */
    boolean bool(String name, boolean standard) {
        return choice(name, String.valueOf(standard), List.of("true", "false")).equals("true");
    }

    /** Returns one of the given words; the default may be another word, which then stands for "not set". */
    String choice(String name, String standard, List<String> words) {
        Given given = take(name, standard);
        if (given == null) {
            return standard;
        }
        String value = given.value().trim();
        if (!words.contains(value)) {
            throw refusal(name, given.value(), String.join(" or ", words), given);
        }
        return value;
    }

    /** Returns words that stand with commas between them; blanks around them do not count. */
    List<String> list(String name, List<String> standard) {
        Given given = take(name, String.join(",", standard));
        if (given == null) {
            return standard;
        }
        return Arrays.stream(given.value().split(",", -1))
                .map(String::trim)
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /** Returns a text, without what surrounds it. */
    String text(String name, String standard) {
        Given given = take(name, standard);
        return given == null ? standard : given.value().trim();
    }

    /** Returns a directory, not necessarily an existing one. */
    Path directory(String name, String standard) {
        Given given = take(name, standard);
        String value = given == null ? standard : given.value();
        try {
            if (!value.isBlank()) {
                return Path.of(value);
            }
        } catch (InvalidPathException e) {
            // refused below, like a blank
        }
        throw refusal(name, value, "a directory", given);
    }

    /** Returns the address to bind to. */
    InetAddress address(String name, String standard) {
        Given given = take(name, standard);
        String value = given == null ? standard : given.value().trim();
        try {
            if (!value.isEmpty()) {
                return InetAddress.getByName(value);
            }
        } catch (UnknownHostException e) {
            // refused below, like a blank
        }
        throw refusal(name, value, "an address of this machine, such as 127.0.0.1 or 0.0.0.0", given);
    }

    /** Returns the refusal of a value that its own rule allows and another one does not. */
    StartupException refusal(String name, Object value, String rule) {
        return refusal(name, String.valueOf(value), rule, find(name));
    }

    /**
     * Refuses whatever is set under our prefix by an argument, a property or a file and was not read. Call it last. Variables
     * are not refused: the environment of a machine has some for other things that are called a registry.
     */
    void refuseUnknown() {
        byDots.forEach((key, given) -> {
            if (isUnread(key)) {
                throw new StartupException(given.name() + ": " + given.shown() + unknown(nearest(key), given));
            }
        });
    }

    /**
     * Returns a line for each value that nobody reads, though it looks as if it was meant for us, and for each that was
     * written in another encoding than it was read in. Call it last.
     */
    List<String> doubts() {
        List<String> lines = new ArrayList<>();
        byDots.forEach((key, given) -> {
            if (isMisread(given.value())) {
                lines.add(given.name()
                        + ": UTF-8, read as ISO-8859-1 like every file of properties (expected: \\u escapes,"
                        + " or a file with a byte-order mark; from " + given.origin() + ")");
            }
        });
        byLetters.forEach((key, given) -> {
            // Without its value: it may be the password of something else.
            if (isUnread(key)) {
                lines.add("not used: " + given.name() + unknown(nearest(key), given));
            }
        });
        others.forEach((key, given) -> {
            String meant = nearest(key);
            if (!meant.isEmpty()
                    || (arguments.contains(key) && !OF_SPRING.matcher(key).matches())) {
                lines.add("not used: " + given.name() + ": " + given.shown() + unknown(meant, given));
            }
        });
        return lines;
    }

    private static boolean isMisread(String value) {
        return value.chars().anyMatch(c -> c > 0x7F)
                && value.chars().allMatch(c -> c <= 0xFF)
                && new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).indexOf('\ufffd')
                        < 0;
    }

    private boolean isUnread(String key) {
        return read.keySet().stream()
                .noneMatch(name -> dots(name).equals(key) || letters(name).equals(key));
    }

    private static String unknown(String nearest, Given given) {
        return " (expected: a property that exists" + (nearest.isEmpty() ? "" : ", such as " + nearest) + "; from "
                + given.origin() + ")";
    }

    /** Returns the names that were read with their defaults as a person would write them, in order. */
    Map<String, String> standards() {
        return Collections.unmodifiableMap(read);
    }

    /** Returns the name that was probably meant; empty where there is none. */
    private String nearest(String key) {
        String letters = letters(key);
        return read.keySet().stream()
                .filter(name -> similar(letters(name), letters) || dots(name).endsWith("." + key))
                .findFirst()
                .orElse("");
    }

    /** Two names are similar that are the same but for a few letters in one place. */
    private static boolean similar(String one, String other) {
        int shorter = Math.min(one.length(), other.length());
        int begin = 0;
        while (begin < shorter && one.charAt(begin) == other.charAt(begin)) {
            begin++;
        }
        int end = 0;
        while (end < shorter - begin && one.charAt(one.length() - 1 - end) == other.charAt(other.length() - 1 - end)) {
            end++;
        }
        return begin + end >= Math.max(one.length(), other.length()) - 3;
    }

    private @Nullable Given take(String name, String standard) {
        read.put(name, standard);
        return find(name);
    }

    private @Nullable Given find(String name) {
        Given dotted = byDots.get(dots(name));
        Given variable = byLetters.get(letters(name));
        if (dotted == null || variable == null) {
            return dotted == null ? variable : dotted;
        }
        return variable.strength() < dotted.strength() ? variable : dotted;
    }

    private static StartupException refusal(String name, String value, String rule, @Nullable Given given) {
        String origin = given == null ? "" : "; from " + given.origin();
        String shown = given == null ? value : given.shown();
        return new StartupException(name + ": " + shown + " (expected: " + rule + origin + ")");
    }

    private static boolean inside(int value, int min, int max) {
        return value >= min && value <= max;
    }

    private static String range(int min, int max) {
        return "a whole number from " + min + " to " + max;
    }

    private static String dots(String name) {
        return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
    }

    private static String letters(String name) {
        return dots(name).replace(".", "");
    }

    private static String brief(Duration time) {
        long millis = time.toMillis();
        if (millis % 1000 != 0 || millis == 0) {
            return millis + "ms";
        }
        return millis % 3_600_000 == 0 ? millis / 3_600_000 + "h" : millis / 1000 + "s";
    }

    private static String brief(DataSize size) {
        long bytes = size.toBytes();
        if (bytes % 1024 != 0) {
            return bytes + "B";
        }
        return bytes % (1024 * 1024) == 0 ? bytes / (1024 * 1024) + "MB" : bytes / 1024 + "KB";
    }
}
