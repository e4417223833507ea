package io.registry.server.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.registry.distro.sim.Flaws.Flaw;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Silences the simulated servers' logs. Throws if one logs an error that the simulation did not inject. */
final class QuietLog {

    private QuietLog() {}

    static <T> T during(Supplier<T> task) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        Bugs bugs = new Bugs();
        context.addTurboFilter(bugs);
        try {
            return bugs.thrownAfter(task.get());
        } finally {
            context.getTurboFilterList().remove(bugs);
        }
    }

    private static final class Bugs extends TurboFilter {

        private final AtomicReference<@Nullable Throwable> first = new AtomicReference<>();

        @Override
        public FilterReply decide(
                @Nullable Marker marker,
                Logger logger,
                Level level,
                @Nullable String format,
                Object @Nullable [] arguments,
                @Nullable Throwable thrown) {
            if (!logger.getName().startsWith("io.registry")) {
                return FilterReply.NEUTRAL;
            }
            Object last = arguments == null || arguments.length == 0 ? thrown : arguments[arguments.length - 1];
            if (level == Level.ERROR && last instanceof Throwable bug && !(bug instanceof Flaw)) {
                first.compareAndSet(null, bug);
            }
            return FilterReply.DENY;
        }

        <T> T thrownAfter(T result) {
            Throwable bug = first.get();
            if (bug != null) {
                throw new AssertionError("a simulated server failed by itself", bug);
            }
            return result;
        }
    }
}
