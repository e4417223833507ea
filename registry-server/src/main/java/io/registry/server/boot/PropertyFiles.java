package io.registry.server.boot;

import io.registry.server.codec.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;

/**
 * Reads {@code application.properties} with a byte-order mark or in UTF-16. Spring's loader, which this one precedes,
 * takes the mark as part of the first key.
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
        if (!SavedText.isMarked(content)) {
            return super.load(name, resource, encoding);
        }
        byte[] plain = SavedText.of(content).getBytes(StandardCharsets.UTF_8);
        return super.load(name, new ByteArrayResource(plain, resource.getDescription()), StandardCharsets.UTF_8);
    }
}
