package io.registry.spring;

import java.lang.reflect.Method;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Keeps an application's {@link Imports} in its bootstrap context, which Spring Cloud also uses for each refresh. Hands
 * them to the application context, and closes them if the start fails.
 *
 * <p>The bootstrap types are in different packages in Spring Boot 3 and 4, so they are called by reflection. The
 * start of an application that imports nothing uses none.
 */
final class ImportBootstrap implements ApplicationListener<SpringApplicationEvent> {

    private static final class Slot {
        private volatile @Nullable Imports imports;
    }

    private volatile @Nullable ApplicationStartingEvent start;

    /** Returns the application's imports, which the first call creates. */
    static Imports imports(ConfigDataLocationResolverContext context, Supplier<Imports> first) {
        Slot slot = slot(ConfigDataLocationResolverContext.class, context);
        Imports imports = slot.imports;
        if (imports == null) {
            imports = first.get();
            slot.imports = imports;
        }
        return imports;
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        if (event instanceof ApplicationStartingEvent starting) {
            start = starting;
        } else if (event instanceof ApplicationContextInitializedEvent initialized) {
            ConfigurableApplicationContext context = initialized.getApplicationContext();
            if (context.getEnvironment().getPropertySources().stream()
                    .anyMatch(source -> source.getName().startsWith(ImportLocation.PREFIX))) {
                importsOf(event).ifPresent(imports -> ImportRefresh.attach(imports, context));
            }
        } else if (event instanceof ApplicationFailedEvent) {
            importsOf(event).ifPresent(Imports::close);
        }
    }

    /** Returns nothing for the events of a child application, which arrive here too. */
    private Optional<Imports> importsOf(SpringApplicationEvent event) {
        return Optional.ofNullable(start)
                .filter(own -> own.getSpringApplication() == event.getSpringApplication())
                .map(own -> slot(ApplicationStartingEvent.class, own).imports);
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
