package io.registry.spring.internal.config;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.ReflectionUtils;

/** Has Spring Boot load an application's files and imports as at a start, into a scratch environment. */
public final class ApplicationFiles {

    private static final Logger log = LoggerFactory.getLogger(ApplicationFiles.class);

    private final List<PropertySource<?>> given;
    private final ConfigurableEnvironment environment;
    private final ResourceLoader resources;
    private final Object bootstrap;

    /** Called while the environment has only what precedes the files, such as arguments and variables. */
    public ApplicationFiles(ConfigurableEnvironment environment, ResourceLoader resources, Object bootstrap) {
        this.given = environment.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .toList();
        this.environment = environment;
        this.resources = resources;
        this.bootstrap = bootstrap;
    }

    /**
     * Returns the settings that the application has without its entries. Spring resolves an import before it has read
     * the files of profiles, which may switch TLS on or the client off.
     *
     * @return nothing if the files cannot be loaded without the entries
     */
    public Optional<Binder> preview(Set<String> additionalProfiles) {
        ConfigurableEnvironment scratch = scratch(environment);
        MutablePropertySources sources = scratch.getPropertySources();
        PropertySource<?> disabled = new MapPropertySource("preview", Map.of("registry.client.enabled", false));
        sources.addFirst(disabled);
        try {
            load(scratch, null, additionalProfiles);
            sources.remove(disabled.getName());
            if (SpringCloud.PRESENT) {
                Decryption.renew(sources, null);
            }
            return Optional.of(Binder.get(scratch));
        } catch (RuntimeException e) {
            // The start reports the fault if it has it too, and compares the final settings in any case.
            log.debug("cannot load the files without the imported entries", e);
            return Optional.empty();
        }
    }

    /** Returns the sources of all files and imports, from the highest precedence to the lowest. */
    List<PropertySource<?>> reload(ConfigurableEnvironment running) {
        ConfigurableEnvironment scratch = scratch(running);
        load(scratch, bootstrap, List.of());
        Set<String> names = given.stream().map(PropertySource::getName).collect(Collectors.toSet());
        return scratch.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .filter(source -> source instanceof ImportedEntry.Source || !names.contains(source.getName()))
                .toList();
    }

    private ConfigurableEnvironment scratch(ConfigurableEnvironment profiles) {
        ConfigurableEnvironment scratch = new AbstractEnvironment() {
            // As in Spring Boot's environments, where only the loading of the files reads these.
            @Override
            protected @Nullable String doGetActiveProfilesProperty() {
                return null;
            }

            @Override
            protected @Nullable String doGetDefaultProfilesProperty() {
                return null;
            }
        };
        given.forEach(scratch.getPropertySources()::addLast);
        scratch.setConversionService(profiles.getConversionService());
        scratch.setActiveProfiles(profiles.getActiveProfiles());
        scratch.setDefaultProfiles(profiles.getDefaultProfiles());
        return scratch;
    }

    /** The type of the bootstrap context is in different packages in Spring Boot 3 and 4. */
    private void load(ConfigurableEnvironment scratch, @Nullable Object context, Collection<String> profiles) {
        Method applyTo = Stream.of(ConfigDataEnvironmentPostProcessor.class.getMethods())
                .filter(method -> method.getName().equals("applyTo")
                        && method.getParameterCount() == 4
                        && method.getParameterTypes()[3] == Collection.class)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("cannot load the files (expected: Spring Boot 3 or 4)"));
        ReflectionUtils.invokeMethod(applyTo, null, scratch, resources, context, profiles);
    }
}
