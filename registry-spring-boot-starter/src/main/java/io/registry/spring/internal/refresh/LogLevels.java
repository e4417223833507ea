package io.registry.spring.internal.refresh;

import io.registry.spring.internal.PropertyValues.Changes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;

/**
 * Gives loggers the levels that a start would give them. Spring Cloud knows neither groups nor removed keys.
 *
 * <p><b>Threading</b>: the starting thread, and then one change at a time.
 */
public final class LogLevels {

    static final String BEAN = LoggingApplicationListener.LOGGING_SYSTEM_BEAN_NAME;

    private static final String SOURCE = "registryLogLevels";
    private static final String LEVEL = "logging.level";
    private static final String GROUP = "logging.group";
    private static final List<String> BUILT_IN_GROUPS = List.of("web", "sql");

    /** The levels of the logging system's own configuration, such as {@code logback.xml}. */
    private final Map<String, LogLevel> defaults =
            new ConcurrentHashMap<>(Map.of(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.INFO));

    /**
     * Called before logging is set up. Spring Boot loads that configuration and overwrites its levels in one step, so
     * they can be seen only at the moment when it asks for {@code logging.level}.
     */
    public void captureDefaults(ConfigurableEnvironment environment, ClassLoader loader) {
        MutablePropertySources sources = environment.getPropertySources();
        sources.addLast(new ListeningSource(SOURCE, key -> {
            if (key.equals(LEVEL) && sources.remove(SOURCE) != null) {
                for (LoggerConfiguration logger : LoggingSystem.get(loader).getLoggerConfigurations()) {
                    LoggerConfiguration.LevelConfiguration level =
                            logger.getLevelConfiguration(LoggerConfiguration.ConfigurationScope.DIRECT);
                    if (level != null && !level.isCustom()) {
                        defaults.put(logger.getName(), level.getLevel());
                    }
                }
            }
        }));
    }

    /** Returns the level of each logger that the environment names. Throws if one is no level, as a start does. */
    Map<String, @Nullable LogLevel> read(ConfigurableApplicationContext context) {
        Binder binder = Binder.get(context.getEnvironment());
        Map<String, List<String>> groups = new HashMap<>();
        context.getBeanProvider(LoggerGroups.class)
                .ifUnique(known -> known.forEach(group -> groups.put(group.getName(), group.getMembers())));
        groups.keySet().retainAll(BUILT_IN_GROUPS);
        binder.bind(GROUP, Bindable.mapOf(String.class, String[].class))
                .ifBound(own -> own.forEach((name, members) -> groups.put(name, List.of(members))));
        Map<String, @Nullable LogLevel> levels = new HashMap<>();
        binder.bind(LEVEL, Bindable.mapOf(String.class, LogLevel.class))
                .ifBound(named -> named.forEach((name, level) -> {
                    List<String> members = groups.getOrDefault(name, List.of());
                    if (members.isEmpty()) {
                        levels.put(loggerName(name), level);
                    } else {
                        // Spring Cloud takes the name of a group for that of a logger.
                        levels.putIfAbsent(name, defaults.get(name));
                        members.forEach(member -> levels.put(loggerName(member), level));
                    }
                }));
        return levels;
    }

    private static String loggerName(String name) {
        return name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME) ? LoggingSystem.ROOT_LOGGER_NAME : name;
    }

    /** Sets the levels of the environment, and resets those of the loggers that it no longer names. */
    void apply(ConfigurableApplicationContext context, Set<String> namedBefore) {
        Map<String, @Nullable LogLevel> levels = read(context);
        namedBefore.forEach(name -> levels.putIfAbsent(name, defaults.get(name)));
        context.getBeanProvider(LoggingSystem.class).ifUnique(logging -> levels.forEach(logging::setLogLevel));
    }

    /** Adds the logging system if other settings than levels have changed, or if nothing refreshes those. */
    public static void report(Changes changes, boolean refreshed, OutdatedBeans outdated) {
        outdated.add(
                BEAN,
                changes.among(changes.keys().stream()
                        .filter(key -> key.startsWith("logging."))
                        .filter(key -> !refreshed || !(key.startsWith(LEVEL) || key.startsWith(GROUP)))
                        .toList()));
    }
}
