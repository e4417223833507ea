package io.registry.server.eureka;

import io.registry.server.codec.UntrustedText;
import io.registry.server.net.RateLimitedLog;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why registrations are refused. An application starts all the same, and its client retries for ever.
 *
 * <p><b>Threading</b>: any thread.
 */
final class RefusalLog {

    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);

    /** In one period of {@link RateLimitedLog}. */
    private static final int APPLICATIONS_MAX = 20;

    private static final int REASON_MAX = 600;

    private final RateLimitedLog period;
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    RefusalLog(LongSupplier nanos) {
        this.period = new RateLimitedLog(nanos);
    }

    void refused(String name, String caller, String why) {
        String application = UntrustedText.sanitize(name);
        if (admits(application)) {
            LOG.warn(
                    "Eureka registration refused: app={} caller={} reason={}",
                    application,
                    caller,
                    UntrustedText.sanitize(why, REASON_MAX));
        }
    }

    /** Admits one line for each application in a period. Concurrent calls can exceed the limit by their number. */
    boolean admits(String application) {
        if (period.tryAcquire()) {
            logged.clear();
        }
        return logged.size() < APPLICATIONS_MAX && logged.add(application);
    }
}
