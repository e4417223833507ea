package io.registry.server.core.service;

import static io.registry.server.core.CoreFixture.INCARNATION_GAP;
import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.UnkeptLog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Periodic tasks continue after a failure. */
@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class FailingTimersTest {

    private static final Duration EMPTY_FOR = Duration.ofSeconds(60);

    private final CoreFixture core = new CoreFixture();
    private final ServiceKey first = service("first");
    private final ServiceKey second = service("second");

    /** How many more questions are answered with an exception. */
    private int failures;

    @Test
    void emptyServicesAreRemovedAfterASweepThatFailed() {
        new EmptyServiceSweep(core.loop, new FailingClock(), core.services, core.store, EMPTY_FOR).start();
        register(first);
        deregister(first);

        failures = 1;
        core.time.advance(EMPTY_FOR.multipliedBy(2));

        assertThat(core.loop.failures()).isEqualTo(1);
        assertThat(core.services.serviceCount()).isZero();
    }

    @Test
    void theOverridesOfAServiceEndWhereThoseOfAnotherFail() {
        core.serving = false;
        OverrideWatch watch = new OverrideWatch(
                core.loop,
                core.time,
                core.services,
                core.store,
                new UnkeptLog(core.loop, core.store, core.services::changed, () -> true),
                () -> true,
                () -> answer(true),
                INCARNATION_GAP,
                Duration.ofSeconds(1));
        core.witness = watch;
        watch.start();
        for (ServiceKey each : List.of(first, second)) {
            register(each);
            core.operators
                    .instances()
                    .update(each, CoreFixture.ref(instance("10.0.0.1", 80).key()), 7, true, Map.of())
                    .toCompletableFuture()
                    .join();
        }
        core.time.advance(Duration.ofSeconds(10));
        deregister(first);
        deregister(second);
        core.time.advance(INCARNATION_GAP);
        assertThat(overrides()).isEqualTo(2);

        failures = 1;
        core.time.advance(Duration.ofMillis(1));
        assertThat(core.loop.failures()).isEqualTo(1);
        assertThat(overrides()).as("of the one that failed").isEqualTo(1);
        core.time.advance(Duration.ofSeconds(10));

        assertThat(overrides()).isZero();
    }

    private int overrides() {
        return core.store.state().service(first).overrides().size()
                + core.store.state().service(second).overrides().size();
    }

    private void register(ServiceKey service) {
        core.operators
                .connections()
                .register(CoreFixture.CALLER, core.connect(service.name()).client, service, instance("10.0.0.1", 80));
    }

    private void deregister(ServiceKey service) {
        core.services
                .publishers(service)
                .keySet()
                .forEach(client -> core.operators.connections().deregister(CoreFixture.CALLER, client, service));
    }

    private <T> T answer(T value) {
        if (failures > 0) {
            failures--;
            throw new IllegalStateException("no answer");
        }
        return value;
    }

    private final class FailingClock implements DistroClock {

        @Override
        public long wallMillis() {
            return answer(core.time.wallMillis());
        }

        @Override
        public long monotonicMillis() {
            return answer(core.time.monotonicMillis());
        }
    }
}
