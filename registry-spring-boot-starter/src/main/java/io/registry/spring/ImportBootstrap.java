package io.registry.spring;

import io.registry.spring.internal.config.ApplicationFiles;
import io.registry.spring.internal.config.EntryParser;
import io.registry.spring.internal.config.ImportRefresh;
import io.registry.spring.internal.config.ImportedEntry;
import io.registry.spring.internal.config.Imports;
import io.registry.spring.internal.refresh.LogLevels;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.StandardConfigDataResource;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps an application's {@link Imports} in its bootstrap context, which Spring Cloud also uses for each refresh. Hands
 * them to the application context, and closes them if the start fails.
 *
 * <p>The bootstrap types are in different packages in Spring Boot 3 and 4, so they are called by reflection. The
 * start of an application that imports nothing uses none.
 */
final class ImportBootstrap implements ApplicationListener<SpringApplicationEvent>, Ordered {

    /** Set by Spring while it processes an application ahead of time. */
    private static final String AOT_PROCESSING = "spring.aot.processing";
    /** Only the environment of Spring Cloud's bootstrap application has this property source. */
    private static final String CLOUD_BOOTSTRAP = "bootstrap";

    /** The start whose files this thread loads. Spring gives a resolver no access to its environment. */
    private static final ThreadLocal<ApplicationEnvironmentPreparedEvent> PREPARING = new ThreadLocal<>();

    private static final class Slot {
        private final LogLevels levels = new LogLevels();
        private volatile @Nullable Imports imports;
        private volatile boolean skipped;
        private volatile boolean ofCloudBootstrap;
        /** Null if the imports are not followed. */
        private volatile @Nullable ApplicationFiles files;
    }

    private volatile @Nullable ApplicationStartingEvent start;

    /** Returns the application's imports, which the first call creates. */
    static Imports imports(ConfigDataLocationResolverContext context, ResourceLoader resources) {
        Slot slot = slot(ConfigDataLocationResolverContext.class, context);
        Imports imports = slot.imports;
        if (imports != null) {
            return imports;
        }
        ApplicationEnvironmentPreparedEvent prepared = PREPARING.get();
        PREPARING.remove();
        Binder settings = context.getBinder();
        boolean skipped = Boolean.getBoolean(AOT_PROCESSING)
                || (prepared != null && isLeftToMainApplication(prepared, context.getParent()));
        if (prepared != null && !skipped) {
            ApplicationFiles files = new ApplicationFiles(
                    prepared.getEnvironment(), resources, bootstrap(ConfigDataLocationResolverContext.class, context));
            settings = files.preview(prepared.getSpringApplication().getAdditionalProfiles())
                    .orElse(settings);
            slot.files = files;
            slot.levels.captureDefaults(
                    prepared.getEnvironment(), prepared.getSpringApplication().getClassLoader());
            slot.ofCloudBootstrap =
                    prepared.getEnvironment().getPropertySources().contains(CLOUD_BOOTSTRAP);
        }
        imports = new Imports(
                skipped ? any -> Optional.empty() : ImportBootstrap::client,
                settings,
                new EntryParser(resources.getClassLoader()));
        slot.skipped = skipped;
        slot.imports = imports;
        return imports;
    }

    private static Optional<Imports.Client> client(Binder settings) {
        return ClientSettings.bind(settings)
                .map(client -> new Imports.Client(
                        "namespace " + client.namespace() + " at " + client.servers(), client.properties()));
    }

    /** Whether this is no real start, but AOT processing or Spring Cloud's bootstrap application. */
    static boolean isSkipped(ConfigDataLoaderContext context) {
        return slot(ConfigDataLoaderContext.class, context).skipped;
    }

    /** Whether Spring Cloud's bootstrap application has met an import that the main application loads too. */
    private static boolean isLeftToMainApplication(
            ApplicationEnvironmentPreparedEvent prepared, @Nullable ConfigDataResource importer) {
        if (!prepared.getEnvironment().getPropertySources().contains(CLOUD_BOOTSTRAP)) {
            return false;
        }
        // No file is loaded yet. What the application's own sources name, the main application loads too.
        Binder own =
                new Binder(ConfigurationPropertySources.from(prepared.getEnvironment().getPropertySources().stream()
                        .filter(source -> !source.getName().equals(CLOUD_BOOTSTRAP))
                        .toList()));
        boolean shared = Stream.of("import", "location", "additional-location")
                .flatMap(key -> Stream.of(
                        own.bind("spring.config." + key, String[].class).orElse(new String[0])))
                .anyMatch(location -> !location.endsWith("/"));
        String name = prepared.getEnvironment().getProperty("spring.config.name", CLOUD_BOOTSTRAP);
        return shared
                && !(importer instanceof StandardConfigDataResource file
                        && String.valueOf(file.getResource().getFilename()).startsWith(name));
    }

    /** After Spring Cloud's bootstrap application has run, and just before Spring Boot loads the files. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 9;
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        if (event instanceof ApplicationStartingEvent starting) {
            start = starting;
        } else if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
            PREPARING.set(prepared);
        } else if (event instanceof ApplicationContextInitializedEvent initialized) {
            PREPARING.remove();
            ConfigurableApplicationContext context = initialized.getApplicationContext();
            if (context.getEnvironment().getPropertySources().stream().anyMatch(ImportedEntry.Source::isDocument)) {
                slotOf(event).ifPresent(slot -> attach(slot, context));
            }
        } else if (event instanceof ApplicationFailedEvent) {
            PREPARING.remove();
            slotOf(event).map(slot -> slot.imports).ifPresent(Imports::close);
        }
    }

    private static void attach(Slot slot, ConfigurableApplicationContext context) {
        Imports imports = slot.imports;
        ApplicationFiles files = slot.files;
        if (imports == null || files == null) {
            return;
        }
        if (slot.ofCloudBootstrap) {
            // Spring Cloud runs that application anew for each refresh, so nothing could be held back or kept there.
            imports.endUnfollowed();
        } else {
            ImportRefresh.attach(imports, files, slot.levels, context);
        }
    }

    /** Returns nothing for the events of a child application, which arrive here too. */
    private Optional<Slot> slotOf(SpringApplicationEvent event) {
        return Optional.ofNullable(start)
                .filter(own -> own.getSpringApplication() == event.getSpringApplication())
                .map(own -> slot(ApplicationStartingEvent.class, own));
    }

    private static Object bootstrap(Class<?> type, Object owner) {
        return Objects.requireNonNull(
                ReflectionUtils.invokeMethod(ClassUtils.getMethod(type, "getBootstrapContext"), owner));
    }

    private static Slot slot(Class<?> type, Object owner) {
        try {
            Method getter = type.getMethod("getBootstrapContext");
            Object bootstrap = getter.invoke(owner);
            Class<?> context = getter.getReturnType();
            Class<?> supplier = Class.forName(
                    context.getPackageName() + ".BootstrapRegistry$InstanceSupplier", true, context.getClassLoader());
            Object fresh = supplier.getMethod("of", Object.class).invoke(null, new Slot());
            context.getMethod("registerIfAbsent", Class.class, supplier).invoke(bootstrap, Slot.class, fresh);
            return (Slot) context.getMethod("get", Class.class).invoke(bootstrap, Slot.class);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot use the bootstrap context (expected: Spring Boot 3 or 4)", e);
        }
    }
}
