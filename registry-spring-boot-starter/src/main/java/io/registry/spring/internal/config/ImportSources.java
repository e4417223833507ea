package io.registry.spring.internal.config;

import io.registry.spring.internal.Placeholders;
import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.config.ImportedEntry.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Computes the property sources that a start with the entries' texts would give.
 * All lists run from the highest precedence to the lowest.
 *
 * <p><b>Threading</b>: one change at a time.
 */
final class ImportSources {

    private static final String IMPORT = "spring.config.import";

    private final Imports imports;
    private final ApplicationFiles files;
    private final ConfigurableApplicationContext context;

    ImportSources(Imports imports, ApplicationFiles files, ConfigurableApplicationContext context) {
        this.imports = imports;
        this.files = files;
        this.context = context;
    }

    List<PropertySource<?>> current() {
        return context.getEnvironment().getPropertySources().stream().toList();
    }

    boolean isImported(ImportedEntry entry) {
        return context.getEnvironment()
                .getPropertySources()
                .contains(entry.location().name());
    }

    /** Leaves the environment as it is. Files are read again only if the imports differ. */
    List<PropertySource<?>> compute(List<PropertySource<?>> current, Set<ImportedEntry> changed) {
        ConfigurableEnvironment environment = context.getEnvironment();
        List<PropertySource<?>> next = new ArrayList<>(current);
        changed.forEach(entry -> replaceDocuments(next, entry, environment));
        PropertyValues.of(next).checkPlaceholders();
        if (!importsOf(next).equals(importsOf(current))) {
            imports.entries().forEach(ImportedEntry::unnamed);
            List<PropertySource<?>> loaded = files.reload(environment);
            Predicate<PropertySource<?>> outdated = source -> loaded.contains(source)
                    || Source.isDocument(source)
                    || source.getName().startsWith("Config resource '")
                    || source.getName().startsWith("Config tree '");
            int first = (int) next.stream().takeWhile(outdated.negate()).count();
            next.removeIf(outdated);
            next.addAll(first, loaded);
            PropertyValues.of(next).checkPlaceholders();
        }
        MutablePropertySources sources = new MutablePropertySources();
        next.forEach(sources::addLast);
        if (SpringCloud.PRESENT) {
            Decryption.renew(sources, context);
        }
        Jasypt.wrap(sources, context);
        return sources.stream().toList();
    }

    /** Property sources are equal by name. The first document has no condition, so it holds the entry's place. */
    private static void replaceDocuments(
            List<PropertySource<?>> sources, ImportedEntry entry, ConfigurableEnvironment environment) {
        List<Source> documents = entry.state().sources();
        if (!sources.contains(documents.get(0))) {
            return;
        }
        List<Source> active = documents.stream()
                .filter(document -> document.getSource().isActive(environment))
                .toList();
        sources.removeIf(source -> Source.isDocumentOf(entry, source) && !active.contains(source));
        int at = -1;
        for (Source document : active) {
            int present = sources.indexOf(document);
            if (present >= 0) {
                at = present;
                sources.set(at, document);
            } else {
                sources.add(at, document);
            }
        }
    }

    /** Whether a change would drop another library's wrapper that alters a document's values, as one that decrypts. */
    @SuppressWarnings("ReferenceEquality") // property sources are equal by name
    static boolean unwraps(Source document, List<PropertySource<?>> from, List<PropertySource<?>> to) {
        PropertySource<?> live = named(document, from);
        PropertySource<?> next = named(document, to);
        return live != null
                && live != document
                && next instanceof Source
                && next != live
                && Stream.of(document.getPropertyNames())
                        .anyMatch(key -> !Objects.equals(live.getProperty(key), document.getProperty(key)));
    }

    private static @Nullable PropertySource<?> named(Source document, List<PropertySource<?>> sources) {
        int at = sources.indexOf(document);
        return at < 0 ? null : sources.get(at);
    }

    /** Lists the imports. If an entry has one, the documents count too: a new one may rank above what is imported. */
    private static List<String> importsOf(List<PropertySource<?>> sources) {
        Placeholders placeholders = PropertyValues.of(sources).placeholders();
        List<String> found = new ArrayList<>();
        boolean nested = false;
        for (PropertySource<?> source : sources) {
            List<String> locations = Stream.concat(
                            Stream.of(IMPORT),
                            Stream.iterate(0, index -> index + 1)
                                    .map(index -> IMPORT + "[" + index + "]")
                                    .takeWhile(source::containsProperty))
                    .filter(key -> source instanceof EnumerablePropertySource && source.containsProperty(key))
                    .map(key ->
                            source.getName() + "=" + placeholders.resolve(key, String.valueOf(source.getProperty(key))))
                    .toList();
            found.addAll(locations);
            nested |= Source.isDocument(source) && !locations.isEmpty();
        }
        if (nested) {
            sources.stream().filter(Source::isDocument).forEach(source -> found.add(source.getName()));
        }
        return found;
    }
}
