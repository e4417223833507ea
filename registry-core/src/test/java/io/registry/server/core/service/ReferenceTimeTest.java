package io.registry.server.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.CoreFixture;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReferenceTimeTest {

    private long wallMillis = 1_000;
    private final ReferenceTime time = new ReferenceTime(new DistroClock() {
        @Override
        public long wallMillis() {
            return wallMillis;
        }

        @Override
        public long monotonicMillis() {
            return 0;
        }
    });

    @Test
    void aClockThatGoesBackwardsIsNotFollowed() {
        assertThat(time.now()).isEqualTo(1_000);
        wallMillis = 400;
        assertThat(time.now()).isEqualTo(1_000);
        wallMillis = 1_001;
        assertThat(time.now()).isEqualTo(1_001);
    }

    @Test
    void aClientFromANodeWhoseClockIsAheadGetsNoEarlierTime() {
        // The other node reports the time 9000, and answers a client 900 ms later.
        time.follow(9_000);
        wallMillis += 900;

        assertThat(time.now()).isEqualTo(9_900);
    }

    @Test
    void whenTheNodeThatWasAheadIsGoneTheTimeWaitsUntilItsOwnClockIsThere() {
        time.follow(9_000);
        assertThat(time.now()).isEqualTo(9_000);
        wallMillis = 5_000;
        time.follow(9_000);
        assertThat(time.now()).isEqualTo(9_000);
        wallMillis = 9_500;
        time.follow(9_500);

        assertThat(time.now()).isEqualTo(9_500);
    }

    @Test
    void aNodeWhoseClockIsBehindChangesNothing() {
        time.follow(10);

        assertThat(time.now()).isEqualTo(1_000);
    }

    @Test
    void aNewStateOfAServiceIsLaterThanAllThatWereSentBefore() {
        CoreFixture core = new CoreFixture();
        CoreFixture.Receiver client = core.connect("client");
        ServiceKey orders = CoreFixture.service("orders");
        List<ServiceView> views = new ArrayList<>();
        List<Long> times = new ArrayList<>();
        for (int port = 79; port < 83; port++) {
            if (port > 79) {
                core.operators
                        .connections()
                        .register(CoreFixture.CALLER, client.client, orders, CoreFixture.instance("10.0.0.1", port));
            }
            views.add(core.services.viewOrAbsent(orders));
            times.add(views.get(views.size() - 1).answer(Selection.ALL, time).lastRefTime());
        }

        assertThat(times).containsExactly(999L, 1_000L, 1_001L, 1_002L);
        assertThat(views.get(2).answer(Selection.ALL, time).lastRefTime())
                .as("what is out of date when it is said")
                .isLessThan(1_002);
        wallMillis = 5_000;
        assertThat(views.get(3).answer(Selection.ALL, time).lastRefTime()).isEqualTo(5_000);
    }

    @Test
    void aServiceThatIsRemovedAndReturnsGetsLaterTimesWhileTheClockStandsStill() {
        CoreFixture core = new CoreFixture();
        CoreFixture.Receiver client = core.connect("client");
        ServiceKey orders = CoreFixture.service("orders");
        Instance instance = CoreFixture.instance("10.0.0.1", 80);
        List<Long> times = new ArrayList<>();
        Runnable ask = () -> times.add(core.services
                .viewOrAbsent(orders)
                .answer(Selection.ALL, core.services.time())
                .lastRefTime());

        for (int round = 0; round < 2; round++) {
            core.operators.connections().register(CoreFixture.CALLER, client.client, orders, instance);
            ask.run();
            core.operators.connections().deregister(CoreFixture.CALLER, client.client, orders);
            ask.run();
            core.services.remove(orders);
            ask.run();
        }

        assertThat(times).isSorted().doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"0, -1", "0, -900", "60000, 0", "60000, -900"})
    void aChangedListIsNewerAfterTheClockIsSetBackOrAMemberThatWasAheadLeaves(long aheadMillis, long stepMillis) {
        CoreFixture core = new CoreFixture();
        CoreFixture.Receiver client = core.connect("client");
        ServiceKey orders = CoreFixture.service("orders");
        long first = wallMillis + aheadMillis;
        time.follow(first);
        List<Long> times = new ArrayList<>();
        for (int port = 80; port < 83; port++) {
            core.operators
                    .connections()
                    .register(CoreFixture.CALLER, client.client, orders, CoreFixture.instance("10.0.0.1", port));
            times.add(core.services
                    .viewOrAbsent(orders)
                    .answer(Selection.ALL, time)
                    .lastRefTime());
            wallMillis = 1_000 + stepMillis;
            time.follow(wallMillis);
        }

        assertThat(times).containsExactly(first, first + 1, first + 2);
    }
}
