package io.registry.server.boot;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/**
 * Puts an {@link OutputQueue} before standard output, standard error and the log's file, so that no thread waits for
 * their readers. Logback's {@code AsyncAppender} would cover only the log, bound no bytes, and count no dropped line.
 *
 * <p>Only the jar's own process installs the queues. A node inside another program writes directly.
 *
 * <p>Any thread may log, also the loop and those of Raft. A line can appear a moment after the response, so a test must
 * await it.
 *
 * <p>The dropped lines include those that a closed or failing standard stream did not take.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class ProcessOutput implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    /** How long a reader that is slow, but not blocked, can delay the end of the process. */
    private static final long WAIT_NANOS = Duration.ofSeconds(5).toNanos();

    private final SystemClock clock = new SystemClock();
    private final List<OutputQueue> queues = new CopyOnWriteArrayList<>();
    private volatile @Nullable QueuedStream stdout;

    /** Call before the application runs, and {@link #flush} if it fails. */
    void install(SpringApplication application) {
        QueuedStream out = new QueuedStream(queue("stdout"), new FileOutputStream(FileDescriptor.out));
        stdout = out;
        System.setOut(printing(out, "stdout"));
        System.setErr(printing(new QueuedStream(queue("stderr"), new FileOutputStream(FileDescriptor.err)), "stderr"));
        application.addListeners(this);
    }

    /** Waits for the readers to take the last lines. {@link FatalErrors} calls it, so it must load no class. */
    void flush() {
        long deadline = clock.nanos() + WAIT_NANOS;
        for (OutputQueue queue : queues) {
            queue.awaitAtMost(0, deadline);
        }
    }

    /** Prints a line that no other pushes out. Blocks for as long as the reader does, so no call may wait for the caller. */
    void printKept(byte[] line) {
        QueuedStream out = stdout;
        if (out == null) {
            System.out.writeBytes(line);
        } else {
            out.queue.addKept(() -> out.target.write(line), line.length);
        }
    }

    long droppedLines() {
        return queues.stream().mapToLong(OutputQueue::dropped).sum();
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        Logger root = ((LoggerContext) LoggerFactory.getILoggerFactory()).getLogger(Logger.ROOT_LOGGER_NAME);
        List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
        root.iteratorForAppenders().forEachRemaining(appenders::add);
        for (Appender<ILoggingEvent> appender : appenders) {
            if (appender instanceof FileAppender) {
                root.detachAppender(appender);
                QueuedAppender queued = new QueuedAppender(appender);
                queued.setName(appender.getName());
                queued.setContext(appender.getContext());
                queued.start();
                root.addAppender(queued);
            }
        }
        // The latest handler runs first: after the node has stopped, and before Spring stops Logback.
        SpringApplication.getShutdownHandlers().add(this::flush);
    }

    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER + 1;
    }

    private OutputQueue queue(String output) {
        OutputQueue queue = OutputQueue.start(
                output,
                clock::nanos,
                lines -> LoggerFactory.getLogger(ProcessOutput.class)
                        .warn(
                                "log lines were dropped, because they could not be written: output={} lines={}",
                                output,
                                lines));
        queues.add(queue);
        return queue;
    }

    private static PrintStream printing(QueuedStream stream, String name) {
        // The JVM's own choice for this stream. Java 17 has only the second property, and only on a terminal.
        String encoding = System.getProperty(name + ".encoding", System.getProperty("sun." + name + ".encoding"));
        Charset charset = encoding != null && Charset.isSupported(encoding)
                ? Charset.forName(encoding)
                : Charset.defaultCharset();
        return new PrintStream(stream, false, charset);
    }

    /** Keeps each write whole. Logback writes each event at once. */
    private static final class QueuedStream extends OutputStream {

        private final OutputQueue queue;
        private final OutputStream target;

        QueuedStream(OutputQueue queue, OutputStream target) {
            this.queue = queue;
            this.target = target;
        }

        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            byte[] text = Arrays.copyOfRange(bytes, offset, offset + length);
            int lines = 0;
            for (byte b : text) {
                lines += b == '\n' ? 1 : 0;
            }
            queue.add(() -> target.write(text), length, lines);
        }
    }

    /** Queues events and not bytes, because a file's appender also renames and opens files. */
    private final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {

        /** Estimates of the memory that an event and its exception take besides the message. */
        private static final int EVENT_BYTES = 512;

        private static final int EXCEPTION_BYTES = 8_192;

        private final OutputQueue queue = queue("file");
        private final Appender<ILoggingEvent> file;

        QueuedAppender(Appender<ILoggingEvent> file) {
            this.file = file;
        }

        @Override
        protected void append(ILoggingEvent event) {
            event.prepareForDeferredProcessing();
            // A pattern can ask for the caller, which only this thread knows.
            var unused = event.getCallerData();
            int bytes = String.valueOf(event.getFormattedMessage()).length()
                    + (event.getThrowableProxy() == null ? EVENT_BYTES : EXCEPTION_BYTES);
            queue.add(() -> file.doAppend(event), bytes, 1);
        }

        @Override
        public void stop() {
            super.stop();
            // Closing would wait for a write that is blocked.
            if (queue.awaitAtMost(0, clock.nanos())) {
                file.stop();
            }
        }
    }
}
