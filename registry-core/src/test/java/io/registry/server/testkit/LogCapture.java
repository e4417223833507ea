package io.registry.server.testkit;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** What a class writes into the log while this is open. */
public final class LogCapture implements AutoCloseable {

    private final Logger logger;
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    private LogCapture(Logger logger) {
        this.logger = logger;
    }

    /** Begins to listen. */
    public static LogCapture of(Class<?> type) {
        return of(type.getName());
    }

    /** Begins to listen to a class or package. */
    public static LogCapture of(String name) {
        LogCapture capture = new LogCapture((Logger) LoggerFactory.getLogger(name));
        capture.lines.start();
        capture.logger.addAppender(capture.lines);
        return capture;
    }

    /** Returns the warnings so far. */
    public List<String> warnings() {
        return at(Level.WARN);
    }

    public List<String> all() {
        return List.copyOf(lines.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    /** Returns the exceptions so far, with their messages and causes. */
    public List<String> stackTraces() {
        return List.copyOf(lines.list).stream()
                .filter(line -> line.getThrowableProxy() != null)
                .map(line -> ThrowableProxyUtil.asString(line.getThrowableProxy()))
                .toList();
    }

    public List<String> errors() {
        return at(Level.ERROR);
    }

    private List<String> at(Level level) {
        return List.copyOf(lines.list).stream()
                .filter(line -> line.getLevel().equals(level))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Override
    public void close() {
        logger.detachAppender(lines);
    }
}
