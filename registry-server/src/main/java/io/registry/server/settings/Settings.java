package io.registry.server.settings;

import io.registry.api.text.SavedText;
import io.registry.api.text.TypedText;
import io.registry.server.auth.KnownSecrets;
import io.registry.server.auth.NewPasswords;
import io.registry.server.cli.TransferCommand;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.codec.Spelling;
import io.registry.server.codec.UntrustedText;
import io.registry.server.net.ip.IpNetworks;
import java.io.File;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.CommandLinePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertyResolver;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.PlaceholderResolutionException;
import org.springframework.util.unit.DataSize;

/**
 * Reads and validates settings from files, environment variables, system properties and the command line. An error
 * names the property, its value, the rule and the source. It has no value for a secret, or for an unknown name, which
 * may be a typo for that of a secret. All bounds are inclusive.
 *
 * <p>Names are compared ignoring case and dashes, and for environment variables also dots: {@code
 * REGISTRY_GRPC_SDK_PORT} and {@code REGISTRY_GRPC_SDKPORT} both mean {@code registry.grpc.sdk-port}.
 *
 * <p>White space around a value is no part of it, and choices ignore case. Nothing else is repaired: what cannot be read
 * is refused.
 *
 * <p>It takes the place of Spring's {@code Binder}, whose errors quote values, and which accepts fewer spellings of a
 * variable. An unknown name fails the start in a file, but only warns in the environment.
 *
 * <p>An error shows no secret, no value of an unknown name, and no text of a line with wrong syntax. A value that
 * includes the line of a secret fails the start; the usual causes are a lost line break, and a backslash at the end of
 * a line.
 *
 * <p><b>Threading</b>: one thread, at the start.
 */
public final class Settings {

    static final String NETWORKS = "networks such as 10.0.0.0/8, with commas between them";
    public static final String OWN_SECRET =
            "a secret of your own, such as the output of: head -c 32 /dev/urandom | base64";
    public static final String OWN_ADDRESS = "an address of this machine, such as 127.0.0.1 or 0.0.0.0";

    private static final String PLACEHOLDER_RULE =
            "the variable that it names in the server's environment, or a secret";

    private static final String LINE_BREAK =
            "a line break before the next setting, and no backslash or open quote before that";

    private static final String PREFIX = "registry.";

    private static final int SHOWN_MAX = 100;
    static final int PORT_MAX = 65_535;

    /** The properties that Spring reads. */
    private static final Pattern OF_SPRING = Pattern.compile("(spring|server|management|logging)\\..*|debug|trace");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^${}:]+)");

    /** The shell's {@code ${NAME:?message}}, whose message Spring would take for a default. */
    private static final Pattern OF_A_SHELL = Pattern.compile("\\$\\{(\\w+):\\?");

    /** Other programs' variables may have any name. */
    private static final Pattern FOR_US = Pattern.compile("(?is)\\W*(registry|server|nacos)[._].*");

    /**
     * One value.
     *
     * @param undecoded whether it stands for bytes that could not be decoded
     */
    private record Given(String name, String value, String origin, boolean undecoded) {

        Given(String name, String value, String origin) {
            this(name, value, origin, false);
        }

        String stripped() {
            return TypedText.strip(value);
        }

        /** The value for a log line: shortened, without control characters, secrets masked. */
        String forLog() {
            if (mayBeSecret(name)) {
                return KnownSecrets.hasPlaceholder(value) ? "*** with a placeholder whose variable is not set" : "***";
            }
            return shown(value);
        }
    }

    /** In the order of precedence. A property is kept by its {@link #dots}, a variable by its {@link #letters}. */
    private final Map<String, Given> ours = new LinkedHashMap<>();

    private final Map<String, Given> others = new TreeMap<>();
    private final Set<String> arguments = new HashSet<>();
    private final Set<String> inPlaceholders = new HashSet<>();
    private final Map<String, String> read = new LinkedHashMap<>();
    private final Map<String, Integer> ports = new LinkedHashMap<>();
    private final Map<String, String> variables = new HashMap<>();
    private final Map<String, Translation.Value> translated = new LinkedHashMap<>();
    private final NacosSettings nacos = new NacosSettings();
    private final Set<String> doubts = new LinkedHashSet<>();
    private final Set<String> placeholders = new LinkedHashSet<>();

    public static Settings of(ConfigurableEnvironment environment) {
        Settings settings = new Settings();
        PropertyFiles.decodeTrees(environment);
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source.getSource() instanceof Translation translation) {
                settings.adopt(translation);
            } else if (source instanceof EnumerablePropertySource<?> listed) {
                Stream.of(listed.getPropertyNames())
                        .filter(name -> source.getProperty(name) != null)
                        .forEach(name -> settings.collect(environment, source, name));
            }
        }
        return settings;
    }

    private void collect(ConfigurableEnvironment environment, PropertySource<?> source, String name) {
        String raw = String.valueOf(source.getProperty(name));
        boolean variable = source instanceof SystemEnvironmentPropertySource;
        boolean file = source instanceof OriginTrackedMapPropertySource;
        boolean argument = source instanceof CommandLinePropertySource<?>;
        String origin = variable
                ? "environment variable " + SecretText.upToSeparator(name)
                : PropertyFiles.origin(source, name);
        if (file || argument || FOR_US.matcher(name).matches()) {
            checkName(name, raw, origin);
        }
        if (argument) {
            arguments.add(dots(name));
        }
        PLACEHOLDER.matcher(raw).results().forEach(found -> inPlaceholders.add(dots(found.group(1))));
        String value = SavedText.stripBom(resolve(environment, raw, name, origin));
        // In a file, these characters were written as escapes.
        boolean undecoded = isUndecoded(value) && !(file && isUndecoded(raw));
        add(new Given(name, value, origin, undecoded), source.getName(), variable);
    }

    /** A setting with such a name would be ignored in silence. */
    private static void checkName(String name, String value, String origin) {
        OptionalInt strange = TypedText.strangeInName(name, value);
        if (strange.isPresent()) {
            String shown = FOR_US.matcher(name).matches() ? SecretText.unknownName(TypedText.strip(name)) : "a name";
            throw new StartupException("%s: has the character U+%04X (expected: only ASCII up to the value; from %s)"
                    .formatted(shown, strange.getAsInt(), origin));
        }
    }

    private static boolean isUndecoded(String text) {
        return text.contains("\0") || text.contains("\ufffd");
    }

    static boolean mayBeSecret(String name) {
        return name.toLowerCase(Locale.ROOT).matches(".*(secret|password|token|notif).*");
    }

    private static String resolve(PropertyResolver resolver, String value, String name, String origin) {
        if (mayBeSecret(name)
                && OF_A_SHELL.matcher(value).results().anyMatch(found -> !resolver.containsProperty(found.group(1)))) {
            return value;
        }
        try {
            return resolver.resolvePlaceholders(value);
        } catch (PlaceholderResolutionException e) {
            // Its message quotes the values.
            throw new StartupException(SecretText.unknownName(name)
                    + ": *** (expected: no placeholder that refers to itself; from " + origin + ")");
        }
    }

    /** Spring's errors show the values of its own properties, and some come before the settings are read. */
    static List<PropertySource<?>> refuseSecretsForSpring(List<PropertySource<?>> documents) {
        for (PropertySource<?> document : documents) {
            for (String name : ((EnumerablePropertySource<?>) document).getPropertyNames()) {
                String value = String.valueOf(document.getProperty(name));
                if (OF_SPRING.matcher(name).matches() && SecretText.hasSecretLine(value)) {
                    Given given = new Given(name, value, PropertyFiles.origin(document, name));
                    throw refusal(SecretText.unknownName(name), value, LINE_BREAK, given);
                }
            }
        }
        return documents;
    }

    /** Collects the given properties, as if from one file. */
    static Settings of(Map<String, String> properties) {
        Settings settings = new Settings();
        properties.forEach((name, value) -> settings.add(new Given(name, value, "properties"), "properties", false));
        return settings;
    }

    /** Adds what the variables of Nacos mean, and keeps it in the environment for the next reader. */
    public static Settings withNacosVariables(ConfigurableEnvironment environment, Supplier<Machine> machine) {
        Settings ours = of(environment);
        Translation translation = NacosVariables.translate(ours.variables, ours::given, machine);
        environment.getPropertySources().addLast(new PropertySource<>("variables of Nacos", translation) {
            @Override
            public @Nullable Object getProperty(String name) {
                return null;
            }
        });
        NacosRefusals.check(translation, dropped -> {
            Settings trial = of(environment);
            trial.translated.keySet().removeAll(dropped);
            return trial;
        });
        return of(environment);
    }

    private void adopt(Translation translation) {
        translated.putAll(translation.settings());
        if (!translation.used().isEmpty()) {
            nacos.allBut(translation.used());
        }
        doubts.addAll(translation.warnings());
    }

    private @Nullable String given(String name) {
        Given given = find(name);
        return given == null ? null : given.stripped();
    }

    /** The settings that come from Nacos's variables or files, with the names of those. */
    public Map<String, String> translated() {
        Map<String, String> origins = new LinkedHashMap<>();
        translated.forEach((name, value) -> origins.put(name, value.origin()));
        return origins;
    }

    /** Returns a setting's name for an error, with the variable of Nacos that it comes from. */
    public String label(String name) {
        return translated.containsKey(name)
                ? name + " (from " + translated.get(name).origin() + ")"
                : name;
    }

    /** Returns a value for a log line: shortened, and without control characters or a secret that has slipped into it. */
    static String shown(String value) {
        String line = TypedText.visible(SecretText.masked(value).replaceAll("\\p{Cntrl}", " "));
        return UntrustedText.truncate(line, SHOWN_MAX);
    }

    private void add(Given given, String source, boolean variable) {
        String lower = given.name().toLowerCase(Locale.ROOT);
        if (variable || lower.matches("(nacos|spring|db)\\..*")) {
            variables.putIfAbsent(given.name(), given.value());
        }
        // Nacos's own MYSQL_SERVICE_HOST has the form of a service link.
        if (variable && isServiceLink(lower, given.value()) && !lower.startsWith("mysql_service_")) {
            return;
        }
        if (nacos.note(given.name(), given.value(), variable ? "the environment" : source, variable)) {
            return;
        }
        if (variable) {
            boolean own =
                    lower.startsWith("registry_") || lower.equals("server_port") || lower.equals("server_address");
            // The shell that starts a server may also run commands.
            if (own
                    && !lower.equalsIgnoreCase(TransferCommand.REMOTE_PASSWORD)
                    && !lower.toUpperCase(Locale.ROOT).startsWith(ServerOptions.VARIABLES)) {
                ours.putIfAbsent(letters(lower), given);
            }
        } else if (lower.startsWith(PREFIX) || lower.equals("server.port") || lower.equals("server.address")) {
            ours.putIfAbsent(dots(lower), given);
        } else {
            others.putIfAbsent(dots(lower), given);
        }
    }

    /**
     * Kubernetes gives every container variables that describe the services of its namespace, also one that is called
     * "registry". They are not meant for us.
     */
    static boolean isServiceLink(String name, String value) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.matches(".*_service_(host|port)(_.*)?")
                || lower.matches(".*_port_\\d+_(tcp|udp|sctp)(_.*)?")
                || (lower.endsWith("_port") && value.matches("(tcp|udp|sctp)://.*"));
    }

    /** Returns a port; 0 means any free one. */
    int port(String name, int fallback) {
        int port = integer(name, fallback, 0, PORT_MAX);
        ports.put(name, port);
        return port;
    }

    /** Returns a port that is opened only if it is set and not blank. */
    Optional<Integer> optionalPort(String name) {
        if (text(name, "").isEmpty()) {
            return Optional.empty();
        }
        int port = integer(name, 0, 1, PORT_MAX);
        read.put(name, "");
        ports.put(name, port);
        return Optional.of(port);
    }

    /** Rejects two equal ports among all that were read. */
    void refuseEqualPorts() {
        Map<Integer, String> names = new HashMap<>();
        ports.forEach((name, port) -> {
            String first = names.putIfAbsent(port, name);
            if (first != null && port != 0) {
                throw refusal(name, port, "another port than " + label(first));
            }
        });
    }

    int integer(String name, int fallback, int min, int max) {
        String rule = "a whole number from " + min + " to " + max;
        int value = bounded(name, String.valueOf(fallback), Integer::valueOf, min, max, rule)
                .orElse(fallback);
        if (value < min || value > max) {
            // Only the ports that follow the HTTP port have such defaults.
            String cause = translated.containsKey("server.port") ? ", after " + label("server.port") : "";
            throw refusal(name, fallback + " by default" + cause, rule, null);
        }
        return value;
    }

    /** A bare number is in milliseconds. */
    Duration duration(String name, Duration fallback, Duration min, Duration max) {
        String rule = "a time from " + brief(min) + " to " + brief(max) + ", such as " + brief(fallback);
        return bounded(name, brief(fallback), DurationStyle::detectAndParse, min, max, rule)
                .orElse(fallback);
    }

    /** A bare number is in bytes. */
    int bytes(String name, DataSize fallback, DataSize min, DataSize max) {
        String rule = "a size from " + brief(min) + " to " + brief(max) + ", such as " + brief(fallback);
        Function<String, DataSize> parser = text -> DataSize.parse(text.toUpperCase(Locale.ROOT));
        return Math.toIntExact(bounded(name, brief(fallback), parser, min, max, rule)
                .orElse(fallback)
                .toBytes());
    }

    private <T extends Comparable<T>> Optional<T> bounded(
            String name, String fallback, Function<String, T> parser, T min, T max, String rule) {
        Given given = take(name, fallback);
        if (given == null) {
            return Optional.empty();
        }
        try {
            T value = parser.apply(given.stripped());
            if (value.compareTo(min) >= 0 && value.compareTo(max) <= 0) {
                return Optional.of(value);
            }
        } catch (IllegalArgumentException | ArithmeticException e) {
            // refused below, like a value out of bounds
        }
        throw refusal(name, given.value(), rule, given);
    }

    boolean bool(String name, boolean fallback) {
        return choice(name, String.valueOf(fallback), List.of("true", "false")).equals("true");
    }

    /** The default need not be among the choices; it then stands for "not set". */
    String choice(String name, String fallback, List<String> choices) {
        String value = text(name, fallback).toLowerCase(Locale.ROOT);
        if (isSet(name) && !choices.contains(value)) {
            throw refusal(name, value, String.join(" or ", choices));
        }
        return value;
    }

    /** The choices are the constants of the default's type. */
    <E extends Enum<E>> E choice(String name, E fallback) {
        E[] constants = fallback.getDeclaringClass().getEnumConstants();
        List<String> words = Stream.of(constants)
                .map(each -> each.name().toLowerCase(Locale.ROOT))
                .toList();
        return constants[words.indexOf(choice(name, fallback.name().toLowerCase(Locale.ROOT), words))];
    }

    /** Splits at commas, also full-width ones, and trims the items. */
    List<String> list(String name, List<String> fallback) {
        return Arrays.stream(text(name, String.join(",", fallback)).split("[,\uff0c]", -1))
                .map(TypedText::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** Returns a list of addresses and networks in CIDR notation. */
    List<String> networks(String name, List<String> fallback) {
        List<String> networks = list(name, fallback);
        try {
            IpNetworks.of(networks);
        } catch (IllegalArgumentException e) {
            throw refusal(name, String.join(",", networks), NETWORKS);
        }
        return networks;
    }

    String text(String name, String fallback) {
        Given given = take(name, fallback);
        return given == null ? fallback : given.stripped();
    }

    /** Returns an empty string if it is not set. */
    String userName(String name) {
        return withQuotes(name, text(name, ""));
    }

    /** Returns an empty string if it is not set. Other white space than that of ASCII is part of a password. */
    String password(String name) {
        return literal(name, "");
    }

    /** Returns a text of which other white space than that of ASCII is a part. */
    String literal(String name, String fallback) {
        Given given = take(name, fallback);
        String value = given == null ? fallback : NewPasswords.trimmed(given.value());
        if (NewPasswords.hasInvisibleEnd(value)) {
            doubt(name, "begins or ends with an invisible character, which counts", "none");
        }
        return withQuotes(name, value);
    }

    private String withQuotes(String name, String value) {
        if (NewPasswords.hasQuotes(value)) {
            doubt(name, "has quotes or a comment, which count as part of the value", "none, unless that is meant");
        }
        return value;
    }

    /** Adds a warning about a setting that is set. */
    void doubt(String name, String finding, String rule) {
        doubts.add(describe(name, finding, rule));
    }

    private String describe(String name, String finding, String rule) {
        String origin = Objects.requireNonNull(find(name)).origin();
        return name + ": " + finding + " (expected: " + rule + "; from " + origin + ")";
    }

    boolean isSet(String name) {
        return find(name) != null;
    }

    /** Returns a directory, not necessarily an existing one. */
    Path directory(String name, String fallback) {
        if (text(name, fallback).isEmpty()) {
            throw refusal(name, "", "a directory");
        }
        return path(name, fallback, "a directory");
    }

    /** Returns null if the setting is absent or blank. */
    @Nullable
    Path optionalPath(String name, String rule) {
        return text(name, "").isEmpty() ? null : path(name, "", rule);
    }

    /** File, unlike Path, takes a name that the locale cannot encode. */
    private Path path(String name, String fallback, String rule) {
        String text = text(name, fallback);
        if (NewPasswords.hasQuotes(text) && !new File(text).exists()) {
            String meant = shown(TypedText.unquoted(text).replace(File.separatorChar, '/'));
            String remedy = (meant.isEmpty() ? rule : meant) + "; a path that really has them must exist";
            throw new StartupException(describe(name, "has quotes or a comment", remedy));
        }
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            boolean ascii = text.chars().allMatch(c -> c < 0x80);
            throw refusal(name, text, ascii ? rule : rule + " that the locale can name, as with LC_ALL=C.UTF-8");
        }
    }

    InetAddress address(String name, String fallback) {
        String value = text(name, fallback);
        try {
            if (!value.isEmpty()) {
                return InetAddress.getByName(value);
            }
        } catch (UnknownHostException e) {
            // refused below, like a blank
        }
        throw refusal(name, value, OWN_ADDRESS);
    }

    /** The error for a value that is valid by itself but conflicts with another. */
    public StartupException refusal(String name, Object value, String rule) {
        return refusal(name, String.valueOf(value), rule, find(name));
    }

    /**
     * Rejects properties under our prefix that were not read. Call it last. Environment variables are exempt: machines
     * have REGISTRY_* variables for other products.
     */
    void refuseUnknown() {
        new TreeMap<>(ours).forEach((key, given) -> {
            if (key.contains(".") && isUnread(key)) {
                throw new StartupException(unknown(given, nearest(key)));
            }
        });
    }

    /** Rejects the unread properties under a prefix whose names follow a rule, instead of coming from a fixed list. */
    void refuseUnknownUnder(String prefix, String rule) {
        new TreeMap<>(ours).forEach((key, given) -> {
            if (key.startsWith(dots(prefix)) && isUnread(key) && nearest(key).isEmpty()) {
                throw refusal(SecretText.unknownName(given.name()), given.value(), rule, given);
            }
        });
    }

    /** Warnings about doubtful values, the settings of Nacos, and unused properties that look like typos. Call it last. */
    public List<String> warnings() {
        List<String> lines = new ArrayList<>(doubts);
        lines.addAll(nacos.warnings());
        new TreeMap<>(ours).forEach((key, given) -> {
            if (isUnread(key)) {
                lines.add("not used: " + SecretText.upToSeparator(given.name()) + expected(nearest(key), given));
            }
        });
        others.forEach((key, given) -> {
            if (inPlaceholders.contains(key)) {
                return;
            }
            String meant = nearest(key);
            if (!meant.isEmpty()
                    || (arguments.contains(key) && !OF_SPRING.matcher(key).matches())) {
                lines.add("not used: " + unknown(given, meant));
            }
        });
        return lines;
    }

    private boolean isUnread(String key) {
        return read.keySet().stream()
                .noneMatch(name -> dots(name).equals(key) || letters(name).equals(key));
    }

    private static String unknown(Given given, String nearest) {
        return SecretText.unknownName(given.name()) + ": ***" + expected(nearest, given);
    }

    private static String expected(String nearest, Given given) {
        return " (expected: a property that exists" + (nearest.isEmpty() ? "" : ", such as " + nearest) + "; from "
                + given.origin() + ")";
    }

    /** The names that were read, in order, with their defaults as an operator would write them. */
    Map<String, String> standards() {
        return Collections.unmodifiableMap(read);
    }

    /** Returns the name that was probably meant; empty where there is none. */
    private String nearest(String key) {
        String letters = letters(key);
        return read.keySet().stream()
                .filter(name -> Spelling.isSimilar(letters(name), letters, 3)
                        || dots(name).endsWith("." + key))
                .findFirst()
                .orElse("");
    }

    private @Nullable Given take(String name, String fallback) {
        read.put(name, fallback);
        Given item = ours.get(dots(name) + "[0]");
        if (item != null) {
            throw new StartupException(
                    name + ": a list (expected: one value, with commas between any items; from " + item.origin() + ")");
        }
        Given given = find(name);
        if (given == null) {
            return null;
        }
        if (SecretText.isSecret(name)) {
            // The initial password is checked when the accounts are loaded.
            if (KnownSecrets.hasPlaceholder(given.stripped()) && !name.equals(AccessSettings.ADMIN_PASSWORD)) {
                placeholders.add(name);
                doubt(name, KnownSecrets.PLACEHOLDER_FINDING, PLACEHOLDER_RULE);
            }
        } else if (SecretText.hasSecretLine(given.value())
                // An argument is meant as it is, unless it has swallowed the next one, or a whole file.
                && (!arguments.contains(dots(name)) || given.value().matches("(?s).*(--|\n).*"))) {
            throw refusal(
                    name,
                    given.value(),
                    LINE_BREAK + "; if data is stored under this text, all of it as an argument",
                    given);
        }
        if (given.undecoded()) {
            String rule = "a file in UTF-8, or a variable in a UTF-8 locale";
            throw new StartupException(describe(name, "has bytes that could not be decoded", rule));
        }
        return given;
    }

    /**
     * Fails if others can know a secret that this server checks. The secrets of other systems are theirs to choose.
     *
     * @param step how a running installation changes it
     */
    void refuseKnown(String name, String step) {
        Given given = find(name);
        if (given != null) {
            refuseKnown(name, given.stripped(), "; from " + given.origin(), step);
        }
    }

    static void refuseKnown(String name, String value, String origin, String step) {
        KnownSecrets.finding(value).ifPresent(finding -> {
            throw new StartupException(name + ": " + finding + " (expected: " + OWN_SECRET + origin + ")\n    " + step);
        });
    }

    /** The names of the secrets, among those read so far, that have the text of a placeholder. */
    List<String> placeholders() {
        return List.copyOf(placeholders);
    }

    private @Nullable Given find(String name) {
        Translation.Value value = translated.get(name);
        if (value != null) {
            return new Given(name, value.text(), value.origin());
        }
        List<String> keys = List.of(dots(name), letters(name));
        return ours.keySet().stream()
                .filter(keys::contains)
                .findFirst()
                .map(ours::get)
                .orElse(null);
    }

    private static StartupException refusal(String name, String value, String rule, @Nullable Given given) {
        String origin = given == null ? "" : "; from " + given.origin();
        String shown = given == null ? value : given.forLog();
        return new StartupException(name + ": " + shown + " (expected: " + rule + origin + ")");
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
