package io.registry.spring.internal.config;

import io.registry.spring.internal.ImportLocation;
import io.registry.spring.internal.config.EntryText.Document;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * An imported entry, and the text that the application has of it.
 *
 * <p><b>Threading</b>: any thread reads; one thread at a time changes the state.
 */
public final class ImportedEntry extends ConfigDataResource {

    /**
     * A text with its options.
     *
     * @param sources one for each document, from the lowest precedence to the highest
     */
    public record State(EntryText text, List<Source> sources, boolean required, boolean followed) {}

    private final ImportLocation location;
    private volatile State state;

    ImportedEntry(ImportLocation location, EntryText text) {
        this.location = location;
        this.state = new State(text, sources(location, text), false, true);
    }

    private static List<Source> sources(ImportLocation location, EntryText text) {
        return IntStream.range(0, text.documents().size())
                .mapToObj(index -> new Source(location, index, text.documents().get(index)))
                .toList();
    }

    /** Takes the options of each location that names this entry; the stricter one wins. */
    void namedBy(ImportLocation other) {
        state = new State(
                state.text, state.sources, state.required || !other.optional(), state.followed && other.refresh());
    }

    /** Forgets the options, before all locations are resolved again. */
    void unnamed() {
        state = new State(state.text, state.sources, false, true);
    }

    void take(EntryText text) {
        state = new State(text, sources(location, text), state.required, state.followed);
    }

    public State state() {
        return state;
    }

    void restore(State earlier) {
        state = earlier;
    }

    public ImportLocation location() {
        return location;
    }

    public EntryText text() {
        return state.text;
    }

    @Override
    public String toString() {
        return location.name();
    }

    /** One document. It never changes, because Spring Boot caches the names of a source while beans are bound. */
    public static final class Source extends EnumerablePropertySource<Document> implements OriginLookup<String> {

        private static final String NUMBERED = " (document #";

        private Source(ImportLocation location, int index, Document document) {
            super(location.name() + (index == 0 ? "" : NUMBERED + index + ")"), document);
        }

        /** Goes by the name, since another library may have wrapped the source. */
        public static boolean isDocument(PropertySource<?> source) {
            return source.getName().startsWith(ImportLocation.PREFIX);
        }

        static boolean isDocumentOf(ImportedEntry entry, PropertySource<?> source) {
            String name = entry.location.name();
            return source.getName().equals(name) || source.getName().startsWith(name + NUMBERED);
        }

        @Override
        public String[] getPropertyNames() {
            return source.names().toArray(String[]::new);
        }

        @Override
        public boolean containsProperty(String name) {
            return source.properties().containsProperty(name);
        }

        @Override
        public @Nullable Object getProperty(String name) {
            return source.properties().getProperty(name);
        }

        @Override
        public @Nullable Origin getOrigin(String name) {
            return OriginLookup.getOrigin(source.properties(), name);
        }
    }
}
