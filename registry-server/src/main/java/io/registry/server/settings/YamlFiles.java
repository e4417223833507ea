package io.registry.server.settings;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * Reads {@code application.yml} with Spring's loader, and gives only the place of an error. The parser quotes the line,
 * and even its description of the cause may repeat a value, which may be a secret.
 */
@Order(Ordered.HIGHEST_PRECEDENCE + 1)
final class YamlFiles extends YamlPropertySourceLoader {

    @Override
    public List<PropertySource<?>> load(String name, Resource resource) throws IOException {
        List<PropertySource<?>> documents;
        try {
            documents = super.load(name, resource);
        } catch (MarkedYAMLException e) {
            // The parser notices an unfinished key or value only in a later line.
            boolean unfinished = String.valueOf(e.getContext()).startsWith("while scanning");
            Mark mark = unfinished && e.getContextMark() != null ? e.getContextMark() : e.getProblemMark();
            throw refusal(
                    name,
                    mark == null ? "not valid" : "line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1));
        } catch (RuntimeException e) {
            if (e.getCause() instanceof CharacterCodingException) {
                throw refusal(name, "neither UTF-8 nor UTF-16");
            }
            if (e.getCause() instanceof IOException unreadable) {
                throw unreadable;
            }
            throw refusal(name, "not valid");
        }
        return Settings.refuseSecretsForSpring(documents);
    }

    private static StartupException refusal(String file, String cause) {
        return new StartupException(file + ": " + cause + " (expected: YAML; its text is not shown)");
    }
}
