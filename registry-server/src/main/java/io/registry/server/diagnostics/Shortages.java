package io.registry.server.diagnostics;

import io.registry.distro.port.DistroClock;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports each shared resource that has run short in the last minute, and logs when that begins. Not thread-safe. */
public final class Shortages implements ProblemSource {

    private static final Logger LOG = LoggerFactory.getLogger(Shortages.class);
    private static final Duration REPORT_FOR = Duration.ofMinutes(1);

    /**
     * A resource that clients can use up.
     *
     * @param reached counts how often it was short
     * @param limits the values that the reason's sentence needs beside member and count
     */
    public record Resource(Reason reason, LongSupplier reached, Map<String, ?> limits) {

        public Resource(Reason reason, LongSupplier reached) {
            this(reason, reached, Map.of());
        }

        /** Its name in the log, in problems and in metrics. */
        public String name() {
            return reason.externalName();
        }

        private Problem problem(String address, long count) {
            Map<String, Object> values = new HashMap<>(limits);
            values.put("member", address);
            values.put("count", count);
            return reason.warning(address + " " + name(), values);
        }
    }

    private final List<Watch> watches;

    /** {@code address} is this node's HTTP address. */
    public Shortages(String address, List<Resource> resources, DistroClock clock) {
        this.watches = resources.stream()
                .map(resource -> new Watch(address, resource, clock))
                .toList();
    }

    @Override
    public void collect(Consumer<Problem> found) {
        watches.forEach(watch -> watch.collect(found));
    }

    private static final class Watch {

        private final Resource resource;
        private final RisingCounter counter;
        private boolean reported;

        Watch(String address, Resource resource, DistroClock clock) {
            this.resource = resource;
            this.counter =
                    new RisingCounter(resource.reached(), clock, REPORT_FOR, count -> resource.problem(address, count));
        }

        void collect(Consumer<Problem> found) {
            boolean before = reported;
            reported = false;
            counter.collect(problem -> {
                reported = true;
                found.accept(problem);
                if (!before) {
                    LOG.warn("limit reached: resource={} {} {}", resource.name(), problem.text(), problem.advice());
                }
            });
            if (before && !reported) {
                LOG.info("limit not reached for a minute: resource={}", resource.name());
            }
        }
    }
}
