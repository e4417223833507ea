package io.registry.server.settings;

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
 * The properties that a Nacos would get in this place. They come from arguments and variables, from {@code JAVA_OPT},
 * or from Nacos's files, in this order.
 */
final class NacosProperties {

    private static final Pattern OPTION =
            Pattern.compile("(?:-D|--)((?:nacos|spring|db)\\.[\\w.-]+)=(\"[^\"]*\"|'[^']*'|\\S*)");

    /** By {@link #key}; the first value wins. */
    private final Map<String, List<Translation.Value>> properties = new HashMap<>();

    /** {@code machine} is null where Nacos's files do not count. */
    NacosProperties(Translation nacos, @Nullable Machine machine) {
        if (machine != null) {
            NacosVariables.PROPERTY_FILES.forEach(file -> addFile(file, machine.read(file)));
        }
        for (String variable : List.of("JAVA_OPT", "JAVA_OPT_EXT")) {
            OPTION.matcher(nacos.peek(variable))
                    .results()
                    .forEach(option -> add(
                            option.group(1),
                            option.group(2).replaceFirst("^([\"'])(.*)\\1$", "$2"),
                            " in " + variable));
        }
        nacos.names().forEach(name -> add(name, nacos.peek(name), ""));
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
        return name.toLowerCase(Locale.ROOT).replaceAll("[._\ufffd-]", "");
    }

    /** Returns the value that applies to the first of these properties that has one. */
    Optional<Translation.Value> find(String... names) {
        return Stream.of(names)
                .flatMap(name -> given(name).limit(1))
                .map(this::resolve)
                .filter(value -> !value.text().isEmpty())
                .findFirst();
    }

    /** Returns the values of a property from all sources. */
    Stream<Translation.Value> all(String name) {
        return given(name).map(this::resolve).filter(value -> !value.text().isEmpty());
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
            throw new StartupException(value.origin() + ": *** (expected: no placeholder that refers to itself)");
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
