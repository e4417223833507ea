package io.registry.server.core.push;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.CoreFixture;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class FuzzyWatchTest {

    private final CoreFixture core = new CoreFixture();
    private final CoreFixture.Receiver watcher = core.connect("w");
    private final CoreFixture.Receiver publisher = core.connect("p");

    @ParameterizedTest
    @CsvSource({
        "x*, xy, true",
        "x*, yx, false",
        "*x, yx, true",
        "*x, xy, false",
        "*x*, yxy, true",
        "x, x, true",
        "x, xy, false",
        "*, anything, true",
        ".*, .dot, true",
        ".*, dot, false",
        "a*b, ab, false",
        "a>>b, a>>b, true",
        ">x*, >xy, true"
    })
    void aStarStandsForAnythingAtTheEndsOnly(String pattern, String name, boolean expected) {
        assertThat(FuzzyPattern.parse("public>>DEFAULT_GROUP>>" + pattern)
                        .matches(new FuzzyServices(core.services).name(service(name))))
                .isEqualTo(expected);
    }

    @Test
    void theFirstSynchronisationGoesInBatchesAndEndsWhenAllAreAcknowledged() {
        for (int i = 0; i < 25; i++) {
            publish("s" + i);
        }
        watch(true, List.of());
        core.time.advance(Duration.ofMillis(100));

        assertThat(watcher.pushes).hasSize(3);
        acknowledge(0);
        acknowledge(1);
        assertThat(watcher.pushes).hasSize(3);
        acknowledge(2);

        assertThat(watcher.pushes).hasSize(4);
        assertThat(watcher.pushes.get(3)).isInstanceOfSatisfying(Push.FuzzySync.class, last -> {
            assertThat(last.type()).isEqualTo("FINISH_FUZZY_WATCH_INIT_NOTIFY");
            assertThat(last.services()).isEmpty();
        });
    }

    @Test
    void theFirstSynchronisationContinuesWhereItsStreamBlocked() {
        for (int i = 0; i < 25; i++) {
            publish("s" + i);
        }
        watcher.room = 1;
        watch(true, List.of());
        core.time.advance(Duration.ofMillis(100));

        for (int read = 0; read < 3; read++) {
            acknowledge(read);
            watcher.room++;
            core.operators.connections().ready(watcher.client);
        }

        List<Push.FuzzySync> syncs =
                watcher.pushes.stream().map(Push.FuzzySync.class::cast).toList();
        assertThat(syncs).flatMap(Push.FuzzySync::services).hasSize(25).doesNotHaveDuplicates();
        assertThat(syncs).last().extracting(Push.FuzzySync::type).isEqualTo("FINISH_FUZZY_WATCH_INIT_NOTIFY");
    }

    @Test
    void aServiceThatComesAndGoesIsPushed() {
        watch(true, List.of());
        core.time.advance(Duration.ofMillis(100));
        watcher.pushes.clear();

        publish("orders");
        core.operators.connections().deregister(CoreFixture.CALLER, publisher.client, service("orders"));

        assertThat(watcher.pushes)
                .extracting(
                        push -> push instanceof Push.FuzzyChange change ? change.service() + " " + change.added() : "?")
                .containsExactly("public@@DEFAULT_GROUP@@orders true", "public@@DEFAULT_GROUP@@orders false");
    }

    @Test
    void aClientThatComesBackReceivesTheDifference() {
        publish("orders");
        watch(false, List.of("public@@DEFAULT_GROUP@@gone"));
        core.time.advance(Duration.ofMillis(100));

        assertThat(watcher.pushes)
                .hasSize(2)
                .anySatisfy(push -> assertThat(push).isInstanceOfSatisfying(Push.FuzzyChange.class, change -> {
                    assertThat(change.added()).isFalse();
                    assertThat(change.service()).endsWith("gone");
                }))
                .anySatisfy(push -> assertThat(push).isInstanceOfSatisfying(Push.FuzzySync.class, sync -> {
                    assertThat(sync.type()).isEqualTo("FUZZY_WATCH_DIFF_SYNC_NOTIFY");
                    assertThat(sync.services()).containsExactly("public@@DEFAULT_GROUP@@orders");
                }));
    }

    @Test
    void retriedPushCarriesTheCurrentState() {
        watch(true, List.of());
        core.time.advance(Duration.ofMillis(100));
        acknowledge(0);
        publish("orders");
        core.operators.connections().deregister(CoreFixture.CALLER, publisher.client, service("orders"));
        acknowledge(2);

        core.time.advance(Duration.ofSeconds(20));

        assertThat(watcher.pushes.get(watcher.pushes.size() - 1))
                .as("the last word")
                .isInstanceOfSatisfying(
                        Push.FuzzyChange.class,
                        change -> assertThat(change.added()).isFalse());
    }

    @Test
    void blockedRetryIsSentWhenTheStreamIsReady() {
        watch(true, List.of());
        core.time.advance(Duration.ofMillis(100));
        acknowledge(0);
        publish("orders");
        watcher.ready = false;
        core.time.advance(Duration.ofSeconds(10));
        watcher.pushes.clear();

        watcher.ready = true;
        core.operators.connections().ready(watcher.client);

        assertThat(watcher.pushes)
                .singleElement()
                .isInstanceOfSatisfying(
                        Push.FuzzySync.class,
                        sync -> assertThat(sync.services()).containsExactly("public@@DEFAULT_GROUP@@orders"));
    }

    @Test
    void aPushThatFailsCostsNoOtherWatcherItsTurnAndIsMadeUpFor() {
        CoreFixture.Receiver next = core.connect("x");
        watch(true, List.of());
        FuzzyPattern pattern = FuzzyPattern.parse("public>>DEFAULT_GROUP>>*");
        core.operators.connections().watch(next.client, pattern, false, List.of());
        core.time.advance(Duration.ofMillis(100));
        acknowledge(0);
        watcher.pushes.clear();
        watcher.broken = true;

        publish("orders");
        publish("stock");
        assertThat(next.pushes).hasSize(2);
        core.time.advance(Duration.ofSeconds(3));
        watcher.broken = false;
        core.time.advance(Duration.ofSeconds(1));

        assertThat(watcher.pushes)
                .singleElement()
                .isInstanceOfSatisfying(
                        Push.FuzzySync.class,
                        sync -> assertThat(sync.services())
                                .containsExactly("public@@DEFAULT_GROUP@@orders", "public@@DEFAULT_GROUP@@stock"));
    }

    @Test
    void unacknowledgedMessagesAreBoundedAndTheRestFollowsAsADifference() {
        watch(false, List.of());
        core.time.advance(Duration.ofMillis(100));

        for (int i = 0; i < 500; i++) {
            publish("brief" + i % 50);
            core.operators.connections().deregister(CoreFixture.CALLER, publisher.client, service("brief" + i % 50));
        }
        publish("stays");
        assertThat(watcher.pushes).hasSize(64);
        core.time.advance(Duration.ofSeconds(62));
        assertThat(core.pushes.outstanding()).isBetween(1, 64);

        for (int read = 0; read < watcher.pushes.size(); read++) {
            acknowledge(read);
        }
        assertThat(known()).containsExactly("public@@DEFAULT_GROUP@@stays");
        assertThat(core.pushes.outstanding()).isZero();
    }

    @Test
    void aBurstOfServicesArrivesWholeOnceAcknowledged() {
        watch(true, List.of());
        core.time.advance(Duration.ofMillis(100));

        for (int i = 0; i < 90; i++) {
            publish("s" + i);
        }
        for (int read = 0; read < watcher.pushes.size(); read++) {
            acknowledge(read);
        }

        assertThat(known()).hasSize(90);
    }

    /** Returns the services that the watcher knows from its pushes. */
    private Set<String> known() {
        Set<String> known = new HashSet<>();
        for (Push push : watcher.pushes) {
            if (push instanceof Push.FuzzySync sync) {
                known.addAll(sync.services());
            } else if (push instanceof Push.FuzzyChange change && change.added()) {
                known.add(change.service());
            } else {
                known.remove(((Push.FuzzyChange) push).service());
            }
        }
        return known;
    }

    @Test
    void invalidKnownNamesAreNotStored() {
        watcher.ready = false;
        long before = core.pushes.subscriptionBytes();
        watch(
                false,
                List.of("public@@DEFAULT_GROUP@@" + "n".repeat(100_000), "no name", "public@@DEFAULT_GROUP@@gone"));
        assertThat(core.pushes.subscriptionBytes() - before).isBetween(100L, 1_000L);

        core.operators.connections().cancelWatch(watcher.client, FuzzyPattern.parse("public>>DEFAULT_GROUP>>*"));

        assertThat(core.pushes.subscriptionBytes()).isEqualTo(before);
    }

    private void publish(String name) {
        core.operators
                .connections()
                .register(CoreFixture.CALLER, publisher.client, service(name), instance("10.0.0.1", 80))
                .toCompletableFuture()
                .join();
    }

    private void watch(boolean initial, List<String> known) {
        core.operators
                .connections()
                .watch(watcher.client, FuzzyPattern.parse("public>>DEFAULT_GROUP>>*"), initial, known)
                .toCompletableFuture()
                .join();
    }

    private void acknowledge(int push) {
        core.operators
                .connections()
                .acknowledged(watcher.client, watcher.pushes.get(push).id(), true);
    }
}
