package io.registry.server.boot;

import io.registry.server.codec.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertyResolver;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;

/**
 * Reads {@code application.properties} in UTF-8 or UTF-16, and in ISO-8859-1 if it is neither. Spring's loader, which
 * this one precedes, assumes ISO-8859-1 and takes a byte-order mark as part of the first key.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class PropertyFiles extends PropertiesPropertySourceLoader {

    /** Not XML, which declares its own encoding. */
    @Override
    public String[] getFileExtensions() {
        return new String[] {"properties"};
    }

    @Override
    public List<PropertySource<?>> load(String name, Resource resource, @Nullable Charset encoding) throws IOException {
        byte[] content;
        try (InputStream in = resource.getInputStream()) {
            content = in.readAllBytes();
        }
        if (SavedText.isMarked(content)) {
            byte[] plain = SavedText.of(content).getBytes(StandardCharsets.UTF_8);
            return super.load(name, new ByteArrayResource(plain, resource.getDescription()), StandardCharsets.UTF_8);
        }
        List<PropertySource<?>> documents = super.load(name, resource, encoding);
        if (encoding != null || !SavedText.isUtf8BeyondAscii(content)) {
            return documents;
        }
        List<PropertySource<?>> utf8 = super.load(name, resource, StandardCharsets.UTF_8);
        return IntStream.range(0, utf8.size())
                .<PropertySource<?>>mapToObj(
                        i -> new Utf8Document((EnumerablePropertySource<?>) utf8.get(i), documents.get(i)))
                .toList();
    }

    /**
     * Returns the properties as version 0.1 read them, which took UTF-8 without a mark for ISO-8859-1. Directories and
     * clusters that it created have the names of that reading.
     */
    static PropertyResolver asLatin1(ConfigurableEnvironment environment) {
        MutablePropertySources sources = new MutablePropertySources();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
                sources.addLast(asLatin1(source));
            }
        }
        ConfigurableEnvironment earlier = new AbstractEnvironment(sources) {};
        ConfigurationPropertySources.attach(earlier);
        return earlier;
    }

    static PropertySource<?> asLatin1(PropertySource<?> source) {
        return source instanceof Utf8Document document ? document.latin1 : source;
    }

    private static final class Utf8Document extends EnumerablePropertySource<EnumerablePropertySource<?>> {

        private final PropertySource<?> latin1;

        Utf8Document(EnumerablePropertySource<?> utf8, PropertySource<?> latin1) {
            super(utf8.getName(), utf8);
            this.latin1 = latin1;
        }

        @Override
        public String[] getPropertyNames() {
            return getSource().getPropertyNames();
        }

        @Override
        public @Nullable Object getProperty(String name) {
            return getSource().getProperty(name);
        }
    }
}
