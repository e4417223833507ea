package io.registry.spring;

import java.lang.reflect.Method;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;

/**
 * Keeps an application's {@link Imports} in its bootstrap context, which Spring Cloud also uses for each refresh. Hands
 * them to the application context, and closes them if the start fails.
 *
 * <p>The bootstrap types are in different packages in Spring Boot 3 and 4, so they are called by reflection.
 */
final class ImportBootstrap implements ApplicationListener<SpringApplicationEvent> {

    /** Stays empty in an application that imports nothing. */
    private static final class Slot {
        private volatile @Nullable Imports imports;
    }

    private volatile @Nullable SpringApplication application;
    private volatile Slot slot = new Slot();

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
        if (event instanceof ApplicationStartingEvent) {
            application = event.getSpringApplication();
            slot = slot(ApplicationStartingEvent.class, event);
        }
        Imports imports = slot.imports;
        // The events of a child application arrive here too.
        if (imports == null || event.getSpringApplication() != application) {
            return;
        }
        if (event instanceof ApplicationContextInitializedEvent initialized) {
            ImportRefresh.attach(imports, initialized.getApplicationContext());
        } else if (event instanceof ApplicationFailedEvent) {
            imports.close();
        }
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
