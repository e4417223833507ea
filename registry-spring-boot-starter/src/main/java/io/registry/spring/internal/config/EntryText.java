package io.registry.spring.internal.config;

import io.registry.api.model.Config;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * One state of an entry, parsed.
 *
 * @param config null if the entry does not exist
 * @param documents at least one, and the first has no condition
 */
public record EntryText(@Nullable Config config, List<Document> documents) {

    static final EntryText ABSENT = new EntryText(null, List.of(Document.EMPTY));

    /**
     * One document, with the conditions of {@code spring.config.activate}.
     *
     * @param profiles expressions of which one must match; none for any profile
     * @param platform null for any platform
     */
    public record Document(
            PropertySource<?> properties,
            List<String> profiles,
            @Nullable CloudPlatform platform) {

        static final Document EMPTY = new Document(new MapPropertySource("empty", Map.of()), List.of(), null);

        boolean isConditional() {
            return !profiles.isEmpty() || platform != null;
        }

        boolean isActive(Environment environment) {
            CloudPlatform actual = Objects.requireNonNullElse(CloudPlatform.getActive(environment), CloudPlatform.NONE);
            return (platform == null || platform == actual)
                    && (profiles.isEmpty()
                            || profiles.stream()
                                    .map(environment::resolvePlaceholders)
                                    .anyMatch(environment::matchesProfiles));
        }

        List<String> names() {
            return properties instanceof EnumerablePropertySource<?> listed
                    ? List.of(listed.getPropertyNames())
                    : List.of();
        }
    }

    public boolean isAbsent() {
        return config == null;
    }

    boolean isSameAs(EntryText other) {
        return is(other.config);
    }

    /** Whether both are absent, or have the same text and type. */
    boolean is(@Nullable Config other) {
        return config == null || other == null
                ? config == null && other == null
                : config.md5().equals(other.md5()) && config.type().equals(other.type());
    }
}
