package io.registry.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SubscriptionTest {

    private static final int PROBE = InstanceList.FIRST_PROBE;

    private final Subscription subscription = new Subscription();
    private final List<Long> samples = new ArrayList<>();

    @Test
    void aChangeGivesOneSampleWhenAListFirstShowsIt() {
        subscription.accept(list(1, PROBE));
        subscription.await(new Change(PROBE, false, samples::add));

        subscription.accept(list(2, PROBE, PROBE + 1));
        assertThat(samples).isEmpty();

        subscription.accept(list(3, PROBE + 1));
        subscription.accept(list(4));
        assertThat(samples).hasSize(1);
    }

    @Test
    void aClientThatSubscribesAfterTheChangeGivesNoSample() {
        subscription.await(new Change(PROBE, true, samples::add));

        subscription.accept(list(1, PROBE));

        assertThat(samples).isEmpty();
    }

    @Test
    void anOlderListIsIgnored() {
        subscription.accept(list(2, PROBE));
        subscription.await(new Change(PROBE, false, samples::add));

        subscription.accept(list(1));

        assertThat(samples).isEmpty();
        assertThat(subscription.problem("orders", Fingerprint.EMPTY))
                .contains("a subscriber of orders holds 1 instances (expected: 0)");
    }

    private static InstanceList list(long time, Integer... probes) {
        Fingerprint all = Fingerprint.EMPTY;
        for (int probe : probes) {
            all = all.with(probe);
        }
        return new InstanceList(time, all, List.of(probes));
    }
}
