package io.registry.server.settings;

import io.registry.api.text.TypedText;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * The properties that a Nacos would get in this place. As there, they come from arguments, from {@code JAVA_OPT},
 * from variables with Spring's relaxed names, or from Nacos's files, in this order.
 */
final class NacosProperties {

    private static final Pattern OPTION =
            Pattern.compile("(?:-D|--)((?:nacos|spring|server|db)\\.[\\w.\\[\\]-]+)=(\"[^\"]*\"|'[^']*'|\\S*)");

    private final Translation nacos;

    /** By {@link #key}; the first value wins. */
    private final Map<String, List<Translation.Value>> properties = new HashMap<>();

    /** {@code machine} is null where Nacos's files do not count. */
    NacosProperties(Translation nacos, @Nullable Machine machine) {
        this.nacos = nacos;
        if (machine != null) {
            NacosVariables.PROPERTY_FILES.forEach(file -> nacos.attempt(() -> addFile(file, machine.read(file))));
        }
        nacos.names().filter(name -> !name.contains(".")).forEach(name -> add(name, nacos.peek(name), ""));
        for (String variable : List.of("JAVA_OPT", "JAVA_OPT_EXT")) {
            OPTION.matcher(nacos.peek(variable))
                    .results()
                    .forEach(option -> add(
                            option.group(1),
                            option.group(2).replaceFirst("^([\"'])(.*)\\1$", "$2"),
                            " in " + variable));
        }
        nacos.names().filter(name -> name.contains(".")).forEach(name -> add(name, nacos.peek(name), ""));
    }

    private void addFile(String file, String text) {
        Properties lines = new Properties();
        try {
            lines.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            // The rest of it may demand a login.
            throw new StartupException(
                    file + ": " + e.getMessage() + " (expected: a file of properties; correct or remove it)");
        }
        lines.stringPropertyNames()
                .forEach(name -> add(name, lines.getProperty(name).strip(), " in " + file));
    }

    private void add(String name, String value, String place) {
        // Nacos's sample has an unused template "userdn" beside the account "userDn".
        if (!value.isEmpty() && !(key(name).endsWith("userdn") && value.contains("{0}"))) {
            properties
                    .computeIfAbsent(key(name), any -> new ArrayList<>())
                    .add(0, new Translation.Value(value, name + place));
        }
    }

    /** An indentation in GBK is decoded as U+FFFD. */
    private static String key(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._\\[\\]\ufffd-]", "");
    }

    /** Returns the value that applies to the first of these properties that has one. */
    Optional<Translation.Value> find(String... names) {
        return Stream.of(names)
                .flatMap(name -> given(name).limit(1))
                .map(this::resolve)
                .filter(value -> !value.text().isEmpty())
                .findFirst();
    }

    /**
     * Returns the value that applies to a setting, without quotes or a comment. The variable of the image wins over
     * Nacos's files, which mostly just refer to it; a placeholder that is left in one sets nothing.
     */
    Optional<Translation.Value> find(NacosName name) {
        return property(name)
                .filter(value -> !isFiled(value.origin()))
                .or(() -> variable(name))
                .or(() -> property(name).filter(value -> !value.text().contains("${")))
                .map(NacosProperties::unquoted)
                .filter(value -> !value.text().isEmpty());
    }

    /** Like {@link #find(NacosName)}, for a setting that has an effect. Warns if a file says something else. */
    Optional<Translation.Value> take(NacosName name) {
        Optional<Translation.Value> found = find(name).map(nacos::take);
        found.ifPresent(value -> property(name)
                .filter(other -> !unquoted(other).text().equalsIgnoreCase(value.text()))
                .ifPresent(other -> nacos.warn("not used: " + other.origin() + " (expected: the same value as "
                        + value.origin() + ", which wins)")));
        return found;
    }

    /** Returns the values of a setting under all its names and from all sources, for a guard that trusts no order. */
    Stream<Translation.Value> all(NacosName name) {
        return Stream.concat(
                        variable(name).stream(),
                        name.properties().stream().flatMap(this::given).map(this::resolve))
                .map(NacosProperties::unquoted)
                .filter(value -> !value.text().isEmpty());
    }

    /** Returns the first variable or property by which the deployment may be one of Nacos 3. */
    Optional<String> signOf3() {
        return NacosName.with(NacosName.Sign.SERVER_3, NacosName.Sign.VERSION_3)
                .flatMap(this::all)
                .map(Translation.Value::origin)
                .findFirst();
    }

    static boolean isFiled(String origin) {
        return NacosVariables.PROPERTY_FILES.stream().anyMatch(origin::endsWith);
    }

    /** Returns the value of the newest property that has one. */
    Optional<Translation.Value> property(NacosName name) {
        return find(name.properties().toArray(String[]::new));
    }

    private Optional<Translation.Value> variable(NacosName name) {
        return Optional.of(name.variable())
                .filter(nacos::has)
                .map(variable -> new Translation.Value(nacos.peek(variable), variable));
    }

    static Translation.Value unquoted(Translation.Value value) {
        return new Translation.Value(TypedText.unquoted(value.text()), value.origin());
    }

    private Stream<Translation.Value> given(String name) {
        return properties.getOrDefault(key(name), List.of()).stream();
    }

    private Translation.Value resolve(Translation.Value value) {
        try {
            String text = new PropertyPlaceholderHelper("${", "}", ":", null, true)
                    .replacePlaceholders(value.text(), this::referredTo);
            return new Translation.Value(text, value.origin());
        } catch (IllegalArgumentException e) {
            nacos.refuse(value.origin() + ": *** (expected: no placeholder that refers to itself)");
            return new Translation.Value("", value.origin());
        }
    }

    /** A variable can stand for a property, but no property for a variable: Nacos's files have {@code a.b=${A_B:}}. */
    private @Nullable String referredTo(String name) {
        return given(name)
                .filter(value -> name.contains(".") || !value.origin().contains("."))
                .findFirst()
                .map(Translation.Value::text)
                .orElse(null);
    }
}
