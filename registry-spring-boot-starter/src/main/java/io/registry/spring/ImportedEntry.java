package io.registry.spring;

import io.registry.spring.EntryText.Document;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * An imported entry and its property sources, one for each document.
 *
 * <p>The sources are views of the current text. A change therefore shows in all of them at once, and a refresh by Spring
 * Cloud that runs at the same time cannot bring back an older text.
 *
 * <p><b>Threading</b>: any thread reads; one thread at a time changes the text.
 */
final class ImportedEntry extends ConfigDataResource {

    /** A text, and its documents with an empty one in the place of each that is inactive. */
    private record Shown(EntryText text, List<Document> documents) {}

    private final ImportLocation location;
    private final List<Source> sources = new CopyOnWriteArrayList<>();
    private volatile Shown shown;
    private volatile boolean required;
    private volatile boolean followed = true;

    /** Creates an entry with all documents of a text, of which Spring takes the active ones. */
    ImportedEntry(ImportLocation location, EntryText text) {
        this.location = location;
        addSources(text);
        shown = new Shown(text, text.documents());
    }

    /** Takes the options of each location that names this entry; the stricter one wins. */
    void namedBy(ImportLocation other) {
        if (!other.optional()) {
            required = true;
        }
        if (!other.refresh()) {
            followed = false;
        }
    }

    ImportLocation location() {
        return location;
    }

    boolean isRequired() {
        return required;
    }

    boolean isFollowed() {
        return followed;
    }

    EntryText text() {
        return shown.text;
    }

    /** Returns the sources, from the lowest precedence to the highest. */
    List<PropertySource<?>> sources() {
        return List.copyOf(sources);
    }

    /** Empties the sources of inactive documents, once the profiles are known. */
    void activate(Environment environment) {
        shown = activated(text(), environment);
    }

    /** Switches to another text, and returns the names of the properties that differ. */
    Set<String> change(EntryText text, ConfigurableEnvironment environment) {
        Shown before = shown;
        Shown after = activated(text, environment);
        addSources(text);
        install(environment.getPropertySources());
        shown = after;

        Set<String> changed = new TreeSet<>();
        for (int index = 0; index < sources.size(); index++) {
            Document old = document(before, index);
            Document now = document(after, index);
            Stream.concat(old.names().stream(), now.names().stream())
                    .filter(name -> !Objects.deepEquals(
                            old.properties().getProperty(name), now.properties().getProperty(name)))
                    .forEach(changed::add);
        }
        return changed;
    }

    private static Shown activated(EntryText text, Environment environment) {
        return new Shown(
                text,
                text.documents().stream()
                        .map(document -> document.isActive(environment) ? document : Document.EMPTY)
                        .toList());
    }

    private void addSources(EntryText text) {
        while (sources.size() < text.documents().size()) {
            sources.add(new Source(sources.size()));
        }
    }

    /** Adds the sources that the environment lacks, each above the one before it. */
    @SuppressWarnings("ReferenceEquality") // property sources are equal by name
    private void install(MutablePropertySources environment) {
        for (Source source : sources) {
            PropertySource<?> present = environment.get(source.getName());
            if (present instanceof Source && present != source) {
                // Spring Cloud's legacy bootstrap refreshes with a second application, and copies its sources.
                environment.replace(source.getName(), source);
            } else if (present == null && source.index > 0) {
                String below = sources.get(source.index - 1).getName();
                if (environment.contains(below)) {
                    environment.addBefore(below, source);
                }
            }
        }
    }

    private static Document document(Shown of, int index) {
        return index < of.documents.size() ? of.documents.get(index) : Document.EMPTY;
    }

    @Override
    public String toString() {
        return location.name();
    }

    /** The document at one place in the current text; empty if there is none. */
    private final class Source extends EnumerablePropertySource<ImportedEntry> implements OriginLookup<String> {

        private final int index;

        Source(int index) {
            super(location.name() + (index == 0 ? "" : " (document #" + index + ")"), ImportedEntry.this);
            this.index = index;
        }

        @Override
        public String[] getPropertyNames() {
            return document(shown, index).names().toArray(String[]::new);
        }

        @Override
        public boolean containsProperty(String name) {
            return document(shown, index).properties().containsProperty(name);
        }

        @Override
        public @Nullable Object getProperty(String name) {
            return document(shown, index).properties().getProperty(name);
        }

        @Override
        public @Nullable Origin getOrigin(String name) {
            return OriginLookup.getOrigin(document(shown, index).properties(), name);
        }
    }
}
