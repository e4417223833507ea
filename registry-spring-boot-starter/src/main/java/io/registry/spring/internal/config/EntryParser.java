package io.registry.spring.internal.config;

import io.registry.api.model.Config;
import io.registry.api.text.SavedText;
import io.registry.spring.internal.ImportLocation;
import io.registry.spring.internal.MalformedEntryException;
import io.registry.spring.internal.Placeholders;
import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.config.EntryText.Document;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Parses entries with Spring's {@link PropertySourceLoader}s. It also rejects what Spring would only reject when it next
 * starts, so that a running application never takes such a text.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class EntryParser {

    private static final String JSON = "json";
    private static final String YAML = "yaml";
    private static final String ACTIVATE = "spring.config.activate.";

    /** An escape of an ASCII character, or else a character beyond ASCII, which needs no backslash. */
    private static final Pattern BEYOND_ASCII = Pattern.compile("\\\\\\p{ASCII}|\\\\?(\\P{ASCII})");

    private static final Pattern ESCAPE = Pattern.compile("\\\\.");
    private static final Pattern YAML_POSITION = Pattern.compile("in 'reader', (line \\d+, column \\d+):");
    /** Spring gives this name to a YAML document that is a scalar or a list, such as {@code limit:10}. */
    private static final Pattern NO_MAPPING = Pattern.compile("document(\\[.*)?");

    private static final Pattern DOCUMENT_KEY = Pattern.compile("\\bdocument[\"']?\\s*[:=\\[]");
    private static final Pattern LEGACY_PROFILES = Pattern.compile("spring\\.profiles(\\[\\d+])?");
    private static final Pattern SETS_PROFILES =
            Pattern.compile("spring\\.profiles\\.(active|default|include)(\\[\\d+])?");

    private final Map<String, PropertySourceLoader> loaders = new LinkedHashMap<>();

    public EntryParser(@Nullable ClassLoader classes) {
        for (PropertySourceLoader loader : SpringFactoriesLoader.loadFactories(PropertySourceLoader.class, classes)) {
            for (String extension : loader.getFileExtensions()) {
                loaders.putIfAbsent(extension.toLowerCase(Locale.ROOT), loader);
            }
        }
        // Spring has no loader for JSON, which is almost a subset of YAML.
        loaders.put(JSON, Objects.requireNonNull(loaders.get(YAML)));
        if (!ClassUtils.isPresent("org.yaml.snakeyaml.Yaml", classes)) {
            loaders.keySet().removeAll(List.of(JSON, YAML, "yml"));
        }
    }

    /** Returns the extension of a data id with its dot, if it names a format; else an empty string. */
    public String extension(String dataId) {
        String extension = Objects.requireNonNullElse(StringUtils.getFilenameExtension(dataId), "");
        return loaders.containsKey(extension.toLowerCase(Locale.ROOT)) ? "." + extension : "";
    }

    /** Throws {@link MalformedEntryException} if the text cannot be used. */
    public EntryText parse(ImportLocation location, Optional<Config> state) {
        if (state.isEmpty()) {
            return EntryText.ABSENT;
        }
        List<Document> documents = new ArrayList<>();
        for (PropertySource<?> properties : load(location, state.get())) {
            documents.add(document(location, properties));
        }
        if (documents.isEmpty() || documents.get(0).isConditional()) {
            documents.add(0, Document.EMPTY);
        }
        documents.forEach(document -> check(location, document, state.get().text()));
        checkPlaceholders(location, documents);
        return new EntryText(state.get(), List.copyOf(documents));
    }

    private List<PropertySource<?>> load(ImportLocation location, Config config) {
        String extension = extension(config.dataId());
        String format = (extension.isEmpty() ? config.type() : extension.substring(1)).toLowerCase(Locale.ROOT);
        PropertySourceLoader loader = loaders.get(format);
        if (loader == null) {
            throw new MalformedEntryException(
                    location,
                    "type: " + config.type(),
                    "an extension or a type of " + loaders.keySet() + "; YAML and JSON need snakeyaml");
        }
        try {
            Resource resource = resource(location, format, config.text());
            if (loader instanceof YamlPropertySourceLoader
                    && YamlAliases.expandTooFar(resource.getContentAsString(StandardCharsets.UTF_8))) {
                throw new MalformedEntryException(
                        location, "aliases that expand too far", "at most " + YamlAliases.NODES_MAX + " nodes");
            }
            return loader.load(location.name(), resource);
        } catch (MalformedEntryException e) {
            throw e;
        } catch (IOException | RuntimeException | StackOverflowError e) { // a YAML alias may refer to itself
            String position = YAML_POSITION
                    .matcher(String.valueOf(e.getMessage()))
                    .results()
                    .reduce((context, problem) -> problem)
                    .map(found -> found.group(1))
                    .orElse("");
            throw new MalformedEntryException(
                    location, e.getClass().getSimpleName(), position, "well-formed " + format);
        }
    }

    private static Resource resource(ImportLocation location, String format, String text) {
        String bare = SavedText.stripBom(text);
        String adapted = switch (format) {
            case "properties" -> inAscii(bare);
            case JSON -> asYaml(bare);
            default -> bare;
        };
        return new ByteArrayResource(adapted.getBytes(StandardCharsets.UTF_8)) {
            @Override
            public String getFilename() {
                return "entry." + format;
            }

            /** Appears in the origin of each property. */
            @Override
            public String getDescription() {
                return location.name();
            }
        };
    }

    /** Spring reads properties as ISO 8859-1. */
    private static String inAscii(String properties) {
        return BEYOND_ASCII
                .matcher(properties)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) == null
                                ? found.group()
                                : found.group(1)
                                        .chars()
                                        .mapToObj(unit -> "\\u%04x".formatted(unit))
                                        .collect(Collectors.joining())));
    }

    /** YAML 1.1 has no tabs between tokens and no escaped slash. In JSON, no string holds a raw tab. */
    private static String asYaml(String json) {
        return ESCAPE.matcher(json.replace('\t', ' '))
                .replaceAll(found -> found.group().equals("\\/") ? "/" : "$0");
    }

    private static Document document(ImportLocation location, PropertySource<?> properties) {
        Binder binder = new Binder(ConfigurationPropertySources.from(List.of(properties)));
        try {
            String[] profiles =
                    binder.bind(ACTIVATE + "on-profile", String[].class).orElse(new String[0]);
            // Parses each expression.
            Arrays.stream(profiles).forEach(org.springframework.core.env.Profiles::of);
            return new Document(
                    properties,
                    List.of(profiles),
                    binder.bind(ACTIVATE + "on-cloud-platform", CloudPlatform.class)
                            .orElse(null));
        } catch (BindException | IllegalArgumentException e) {
            throw new MalformedEntryException(
                    location, "an invalid " + ACTIVATE + "*", "profile expressions, or a cloud platform");
        }
    }

    private static void check(ImportLocation location, Document document, String text) {
        for (String name : document.names()) {
            if (NO_MAPPING.matcher(name).matches()
                    && !DOCUMENT_KEY.matcher(text).find()) {
                throw new MalformedEntryException(location, "a document without keys", "key: value");
            }
            if (LEGACY_PROFILES.matcher(name).matches()) {
                throw new MalformedEntryException(location, name, ACTIVATE + "on-profile");
            }
            if (SETS_PROFILES.matcher(name).matches() && (location.profileSpecific() || document.isConditional())) {
                throw new MalformedEntryException(location, name, "only in documents that apply to all profiles");
            }
        }
    }

    /** Spring resolves some values while it imports, before all sources can be checked together. */
    private static void checkPlaceholders(ImportLocation location, List<Document> documents) {
        Deque<PropertySource<?>> sources = new ArrayDeque<>();
        documents.forEach(document -> sources.addFirst(document.properties()));
        try {
            PropertyValues.of(sources).checkPlaceholders();
        } catch (Placeholders.LimitException e) {
            throw new MalformedEntryException(location, String.valueOf(e.getMessage()));
        }
    }
}
