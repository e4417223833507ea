package io.registry.server.settings;

import io.registry.api.text.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;

/**
 * Reads {@code application.properties} and config trees in UTF-8 or UTF-16. Spring's loader, which this one precedes,
 * assumes ISO-8859-1 and takes a byte-order mark as part of the first key.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class PropertyFiles extends PropertiesPropertySourceLoader {

    private static final Pattern BROKEN_ESCAPE =
            Pattern.compile("\\s*+(?![#!])(?:[^\\\\]|\\\\[^u]|\\\\u\\p{XDigit}{4})*+\\\\u");

    /** Not XML, which declares its own encoding. */
    @Override
    public String[] getFileExtensions() {
        return new String[] {"properties"};
    }

    @Override
    public List<PropertySource<?>> load(String name, Resource resource, @Nullable Charset encoding) throws IOException {
        byte[] content = resource.getContentAsByteArray();
        boolean marked = SavedText.isMarked(content);
        String text = encoding == null || marked ? SavedText.of(content) : new String(content, encoding);
        List<PropertySource<?>> documents;
        try {
            Resource decoded = new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8), resource.getDescription());
            documents = super.load(name, decoded, StandardCharsets.UTF_8);
        } catch (IllegalStateException e) {
            // The only error of syntax that properties have. Spring names neither the file nor the line.
            List<String> lines = text.lines().toList();
            int index = IntStream.range(0, lines.size())
                    .filter(i -> BROKEN_ESCAPE.matcher(lines.get(i)).lookingAt())
                    .findFirst()
                    .orElseThrow(() -> e);
            throw new StartupException(
                    name + ": line " + (index + 1)
                            + ": a backslash and a u without four hexadecimal digits (expected: two backslashes, or / in a path)");
        }
        if (text.contains("\ufffd")) {
            List<PropertySource<?>> bytewise = marked ? documents : super.load(name, resource, encoding);
            for (int i = 0; i < documents.size(); i++) {
                checkMalformed((MapPropertySource) documents.get(i), bytewise.get(i));
            }
        }
        return Settings.refuseSecretsForSpring(documents);
    }

    /** A malformed file, such as one in GBK, may go beyond ASCII only in its comments. Some letters of GBK pass for UTF-8. */
    private static void checkMalformed(MapPropertySource document, PropertySource<?> bytewise) {
        for (String name : document.getPropertyNames()) {
            String bytes = Objects.toString(bytewise.getProperty(name), null);
            if (bytes != null && (bytes.contains("\ufffd") || !bytes.equals(document.getProperty(name)))) {
                throw new StartupException(
                        origin(document, name) + ": neither UTF-8 nor UTF-16 (expected: a file in UTF-8)");
            }
        }
    }

    /** Returns the name of a source, with the line of a property if it is a file. */
    static String origin(PropertySource<?> source, String name) {
        if (source instanceof OriginTrackedMapPropertySource file
                && file.getOrigin(name) instanceof TextResourceOrigin origin
                && origin.getLocation() != null) {
            // Spring counts from 0, but in properties it places an empty value in the next line.
            boolean next = "".equals(file.getProperty(name)) && file.getName().contains(".properties");
            return source.getName() + ", line " + (origin.getLocation().getLine() + (next ? 0 : 1));
        }
        return source.getName();
    }

    /** Decodes the files of {@code configtree:}. Spring uses the default charset, which on Java 17 is that of the locale. */
    static void decodeTrees(ConfigurableEnvironment environment) {
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof ConfigTreePropertySource tree) {
                Map<String, Object> decoded = new LinkedHashMap<>();
                for (String name : tree.getPropertyNames()) {
                    decoded.put(name, read(Objects.requireNonNull(tree.getProperty(name)), name));
                }
                environment
                        .getPropertySources()
                        .replace(tree.getName(), new MapPropertySource(tree.getName(), decoded));
            }
        }
    }

    /** Drops the end of the last line, as Spring does. */
    private static String read(ConfigTreePropertySource.Value file, String name) {
        try (InputStream in = file.getInputStream()) {
            return SavedText.of(in.readAllBytes()).replaceFirst("\r?\n\\z", "");
        } catch (IOException e) {
            throw new StartupException(name + ": " + e + " (expected: a file that can be read)");
        }
    }
}
