package io.registry.spring;

import io.registry.api.NamingService;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.autoconfigure.AutoConfigurationImportSelector;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AnnotationAttributes;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.type.AnnotationMetadata;

/** Contexts with only the starter's auto-configurations, which are cheap to start. They close after each test. */
final class Contexts implements AfterEachCallback {

    static final class OnlyTheStarter extends AutoConfigurationImportSelector {

        @Override
        protected List<String> getCandidateConfigurations(
                AnnotationMetadata metadata, @Nullable AnnotationAttributes attributes) {
            return super.getCandidateConfigurations(metadata, attributes).stream()
                    .filter(name -> name.startsWith("io.registry."))
                    .toList();
        }

        @Override
        protected AnnotationAttributes getAttributes(AnnotationMetadata metadata) {
            return new AnnotationAttributes(Map.of("exclude", new String[0], "excludeName", new String[0]));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(OnlyTheStarter.class)
    static class Application {}

    private final List<ConfigurableApplicationContext> running = new ArrayList<>();

    ConfigurableApplicationContext start(StubClient client, String... settings) {
        return start(with(client), settings);
    }

    /** Starts a context with settings of the form {@code name=value}. */
    ConfigurableApplicationContext start(Consumer<AnnotationConfigApplicationContext> setup, String... settings) {
        Map<String, Object> all =
                new LinkedHashMap<>(Map.of("spring.application.name", "orders", "registry.registration.linger", "0s"));
        for (String setting : settings) {
            int at = setting.indexOf('=');
            all.put(setting.substring(0, at), setting.substring(at + 1));
        }
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.setAllowBeanDefinitionOverriding(false);
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", all));
        setup.accept(context);
        context.register(Application.class);
        context.refresh();
        running.add(context);
        return context;
    }

    static Consumer<AnnotationConfigApplicationContext> with(StubClient client) {
        return context -> context.registerBean("naming", NamingService.class, () -> client.naming);
    }

    @Override
    public void afterEach(ExtensionContext test) {
        running.forEach(ConfigurableApplicationContext::close);
    }
}
