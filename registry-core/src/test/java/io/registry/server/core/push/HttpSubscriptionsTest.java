package io.registry.server.core.push;

import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.port.DistroClock;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.service.Selection;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class HttpSubscriptionsTest {

    private static final HttpSubscriptions.Endpoint CLIENT =
            new HttpSubscriptions.Endpoint("127.0.0.1", 1, "Nacos-Java-Client:v1.4.6", "app");

    private final CoreFixture core = new CoreFixture();
    private boolean clockFails;
    private int failures;

    /** A clock that a test can have fail, as anything may that is done again and again. */
    private final DistroClock clock = new DistroClock() {
        @Override
        public long wallMillis() {
            return core.time.wallMillis();
        }

        @Override
        public long monotonicMillis() {
            if (clockFails) {
                failures++;
                throw new IllegalStateException("a clock that fails");
            }
            return core.time.monotonicMillis();
        }
    };

    private final HttpSubscriptions subscriptions =
            new HttpSubscriptions(core.loop, clock, core.pushes, (endpoint, ready) -> core.connect("way"));

    @Test
    void expiredSubscriberReleasesItsMemory() {
        subscriptions.start();
        subscriptions.renew(service("orders"), Selection.ALL, CLIENT);
        subscriptions.renew(service("bills"), Selection.ALL, CLIENT);
        assertThat(core.pushes.slots()).isEqualTo(2);

        core.time.advance(Duration.ofSeconds(40));

        assertThat(subscriptions.size()).isZero();
        assertThat(core.pushes.slots()).isZero();
        assertThat(core.pushes.subscriptionBytes()).isZero();
    }

    @Test
    void aSweepThatFailsIsFollowedByOthers() {
        subscriptions.start();
        subscriptions.renew(service("orders"), Selection.ALL, CLIENT);

        clockFails = true;
        core.time.advance(Duration.ofSeconds(7));
        clockFails = false;
        core.time.advance(Duration.ofSeconds(40));

        assertThat(failures).isPositive();
        assertThat(subscriptions.size()).isZero();
    }
}
