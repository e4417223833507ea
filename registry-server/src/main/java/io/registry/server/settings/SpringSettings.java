package io.registry.server.settings;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.env.DefaultPropertiesPropertySource;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.CommandLinePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/**
 * Decides which of Spring's own properties an operator can set. Nacos is a Spring application too, so its files and
 * variables would otherwise reconfigure this server. No value is shown, since any may be a secret.
 */
public final class SpringSettings {

    private static final ClassPathResource DEFAULTS = new ClassPathResource("application.properties");

    private enum Effect {
        /** Documented, or reported elsewhere. */
        EXPECTED,
        /** Applies, with a warning. */
        NAMED,
        /** Has no effect, with a warning. It is not hidden, since a placeholder may name it. */
        REPLACED,
        /** Hidden from Spring, with a warning. As an argument it applies, since that is meant for this server. */
        IGNORED
    }

    /** The pattern matches the start of {@code name=value}, with the name in lower case and without separators. */
    private record Rule(Pattern start, Effect effect, String expected) {

        Rule(String start, Effect effect, String expected) {
            this(Pattern.compile(start), effect, expected);
        }
    }

    private static final String OURS = "none, or a setting from docs/reference/settings.md";

    /** The server's own settings of HTTPS replace all of Spring's, also those from arguments. */
    private static final Rule REPLACED_SSL =
            new Rule("serverssl", Effect.REPLACED, "none; with registry.tls.http=required, server.ssl.* is ignored");

    /** The first match counts. */
    private static final List<Rule> RULES = List.of(
            new Rule(
                    "serverservletcontextpath=|spring(config|profiles|application|aot|(datasource|sqlinit)platform=)",
                    Effect.EXPECTED,
                    ""),
            new Rule("management(metrics(tags|distribution|enable)|endpointhealthshow)", Effect.NAMED, OURS),
            // These leave the probes, and may have been set to hide the metrics.
            new Rule(
                    "managementendpointswebexposure(include=.*health|exclude=(?!.*(health|\\*)))"
                            + "|managementendpointprometheusaccess=(?i:none)",
                    Effect.NAMED,
                    "none; registry.access.metrics=required protects the metrics"),
            new Rule("management", Effect.IGNORED, "none; the probes and metrics belong under /nacos/actuator"),
            new Rule(
                    "servertomcataccesslog",
                    Effect.IGNORED,
                    "none; an access log would hold the passwords and tokens of URLs, and the audit log has the changes"),
            new Rule(
                    "servertomcatbasedir=(file:\\.)?$|server(contextpath|error|maxhttpheadersize|servletencoding)"
                            + "|spring(mvc|security|datasource|sql)|logginglevelcomalibaba",
                    Effect.IGNORED,
                    OURS),
            new Rule(
                    "server(tomcat|servlet|ssl|http2|compression|max|forward|shutdown|serverheader)|spring|loggingconfig=",
                    Effect.NAMED,
                    OURS));

    private SpringSettings() {}

    /** Spring would not read this file beside {@code spring.config.location} or {@code spring.config.name}. */
    public static Properties defaults() {
        try {
            return PropertiesLoaderUtils.loadProperties(DEFAULTS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Hides the ignored properties from Spring, and returns the warnings. */
    public static List<String> filter(ConfigurableEnvironment environment, boolean https) {
        List<String> warnings = new ArrayList<>();
        for (PropertySource<?> source :
                environment.getPropertySources().stream().toList()) {
            if (source instanceof EnumerablePropertySource<?> listed && !isOwn(source)) {
                Set<String> ignored = ignored(listed, https, warnings);
                if (!ignored.isEmpty()) {
                    environment.getPropertySources().replace(source.getName(), without(listed, ignored));
                }
            }
        }
        return warnings;
    }

    private static boolean isOwn(PropertySource<?> source) {
        return DefaultPropertiesPropertySource.hasMatchingName(source)
                || source.getName().contains(DEFAULTS.getDescription());
    }

    private static Set<String> ignored(EnumerablePropertySource<?> source, boolean https, List<String> warnings) {
        boolean variables = source instanceof SystemEnvironmentPropertySource;
        Map<Rule, Set<String>> namesByRule = new LinkedHashMap<>();
        for (String name : source.getPropertyNames()) {
            String value = String.valueOf(source.getProperty(name)).strip();
            String lower = name.toLowerCase(Locale.ROOT);
            if (!lower.matches("(server|spring|management|logging)[._].*")
                    || (variables && Settings.isServiceLink(name, value))) {
                continue;
            }
            String line = lower.replaceAll("[._-]", "") + "=" + value;
            Stream.concat(https ? Stream.of(REPLACED_SSL) : Stream.empty(), RULES.stream())
                    .filter(rule -> rule.start().matcher(line).lookingAt())
                    .findFirst()
                    .ifPresent(rule -> namesByRule
                            .computeIfAbsent(rule, any -> new TreeSet<>())
                            .add(name));
        }
        Set<String> ignored = new TreeSet<>();
        namesByRule.forEach((rule, names) -> {
            boolean hide = rule.effect() == Effect.IGNORED && !(source instanceof CommandLinePropertySource<?>);
            if (hide) {
                ignored.addAll(names);
            }
            if (rule.effect() != Effect.EXPECTED) {
                warnings.add((hide || rule.effect() == Effect.REPLACED ? "not used: " : "passed to Spring unchecked: ")
                        + shown(names) + " (expected: " + rule.expected() + "; from "
                        + (variables ? "the environment" : source.getName()) + ")");
            }
        });
        return ignored;
    }

    private static String shown(Set<String> names) {
        return names.stream().map(SecretText::upToSeparator).collect(Collectors.joining(", "));
    }

    private static PropertySource<?> without(EnumerablePropertySource<?> source, Set<String> names) {
        Map<String, Object> kept = new LinkedHashMap<>();
        Stream.of(source.getPropertyNames())
                .filter(name -> !names.contains(name))
                .forEach(name -> kept.put(name, source.getProperty(name)));
        // The class tells variables and files from other sources.
        if (source instanceof SystemEnvironmentPropertySource) {
            return new SystemEnvironmentPropertySource(source.getName(), kept);
        }
        return source instanceof OriginTrackedMapPropertySource
                ? new OriginTrackedMapPropertySource(source.getName(), kept)
                : new MapPropertySource(source.getName(), kept);
    }
}
