package io.registry.server.core.push;

import static io.registry.server.core.push.ListenerState.RECEIVED;
import static io.registry.server.core.push.ListenerState.REJECTED;
import static io.registry.server.core.push.ListenerState.RETRYING;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.CoreFixture;
import io.registry.server.core.UnkeptLog;
import io.registry.server.core.config.ConfigEvents;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.push.ListenerOutcome.Refresh;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the reports and reads of one client say about its listeners, on a virtual clock. It imports three entries. */
class ListenerStatesTest {
    private static final ConfigKey A = new ConfigKey("", "G", "a");
    private static final ConfigKey B = new ConfigKey("", "G", "b");
    private static final ConfigKey C = new ConfigKey("", "G", "c");
    private static final List<ConfigKey> ALL = List.of(A, B, C);

    private final CoreFixture core = new CoreFixture();
    private final ConfigListeners listeners = core.configListeners;
    private final UnkeptLog log = new UnkeptLog(core.loop, core.store, new ConfigEvents(core.events), () -> true);
    private final CoreFixture.Receiver client;
    private String version = "Nacos-Java-Client:v2.5.1";
    private int texts;

    ListenerStatesTest() {
        core.start(List.of());
        client = core.connect("1");
        ALL.forEach(key -> listen(key, "", ListenerOutcome.RECEIVED));
    }

    private void listen(ConfigKey key, String md5, ListenerOutcome outcome) {
        ConfigListenerView view = new ConfigListenerView(
                "127.0.0.1",
                "shop",
                Origin.Protocol.GRPC,
                md5,
                new GrayClient("127.0.0.1", Map.of(), version),
                outcome);
        listeners
                .listen(client.client, Map.of(new ConfigListeners.Named(key, ""), view))
                .toCompletableFuture()
                .join();
    }

    /** Returns the MD5. */
    private String publish(ConfigKey key) {
        String text = "text" + texts++;
        var unused = log.propose(new ConfigCommand.PutConfig(
                key, new ConfigEntry(text, text, "text", "", "", 0, 0, 1), Precondition.ANY));
        core.time.advance(Duration.ofMillis(100));
        return core.store.state().texts(key).md5(new GrayClient("", Map.of(), ""));
    }

    /** As Spring Cloud Alibaba takes a change: the client fetches each text, and each causes a refresh. */
    private void change(ConfigKey... keys) {
        for (ConfigKey key : keys) {
            listen(key, publish(key), ListenerOutcome.RECEIVED);
        }
        for (ConfigKey key : keys) {
            read(key);
            refresh();
        }
    }

    private void refresh() {
        ALL.forEach(this::read);
    }

    private void read(ConfigKey key) {
        listeners.read(client.client, key, core.store.state().texts(key).md5(new GrayClient("", Map.of(), "")));
    }

    private void refreshEvery(int seconds, int times) {
        for (int i = 0; i < times; i++) {
            pass(seconds);
            refresh();
        }
    }

    private void pass(int seconds) {
        core.time.advance(Duration.ofSeconds(seconds));
    }

    private ListenerOutcome outcome(ConfigKey key) {
        return view(key).outcome();
    }

    private ConfigListenerView view(ConfigKey key) {
        return listeners
                .list(key, 1, ConfigListenersTest.NO_POLLS)
                .toCompletableFuture()
                .join()
                .listeners()
                .get(0);
    }

    private void assertRetrying(ConfigKey... keys) {
        assertThat(ALL).filteredOn(key -> outcome(key).state() == RETRYING).containsExactly(keys);
        assertThat(listeners.failures()).containsOnlyKeys(keys);
    }

    @Test
    void fourReadsBlameTheChangedEntryUntilTheyEnd() {
        change(A);
        refreshEvery(5, 1);
        assertRetrying();

        refreshEvery(5, 1);
        assertRetrying(A);
        assertThat(outcome(B)).isEqualTo(new ListenerOutcome(RECEIVED, "", Refresh.RETRYING));
        refreshEvery(5, 100);
        pass(14);
        assertRetrying(A);

        pass(1);
        assertRetrying();
        assertThat(outcome(A)).isEqualTo(ListenerOutcome.RECEIVED);
    }

    @Test
    void anApplicationThatReadsOnlyItsOtherEntriesIsSeen() {
        listen(A, publish(A), ListenerOutcome.RECEIVED);
        read(A);
        for (int refresh = 0; refresh < 3; refresh++) {
            assertRetrying();
            pass(refresh == 0 ? 0 : 5);
            read(B);
        }
        assertRetrying(A);
    }

    @Test
    void aReadCountsAsReceivedUntilTheClientSaysWhatItHolds() {
        String md5 = publish(A);
        assertThat(view(A).receivedMd5()).isEmpty();
        read(A);
        assertThat(view(A).receivedMd5()).isEqualTo(md5);
        assertThat(view(A).md5()).isEmpty();

        listen(A, "other", ListenerOutcome.RECEIVED);
        assertThat(view(A).receivedMd5()).isEqualTo("other");
    }

    @Test
    void aReadDoesNotCarryAReportedOutcomeOverToTheNextText() {
        String applied = publish(A);
        listen(A, applied, ListenerOutcome.reported("applied", ""));
        publish(A);
        read(A);
        assertThat(view(A).receivedMd5()).isEqualTo(applied);
    }

    @Test
    void slowRefreshesForSeveralGoodEntriesAreNoRetries() {
        ALL.forEach(key -> listen(key, publish(key), ListenerOutcome.RECEIVED));
        refresh();
        refreshEvery(4, 3);
        assertRetrying();
    }

    @Test
    void aBurstOfReadsIsNoRetry() {
        change(A);
        refreshEvery(0, 20);
        assertRetrying();
    }

    @Test
    void entriesThatChangeTogetherShareTheState() {
        change(A, B);
        refreshEvery(5, 2);
        assertRetrying(A, B);
    }

    @Test
    void aSecondChangeDoesNotHideTheFirstFailure() {
        change(A);
        refreshEvery(5, 1);
        pass(1);
        change(B);
        refreshEvery(5, 3);
        assertRetrying(A, B);
    }

    @Test
    void goodChangesInQuickSuccessionAreNoRetriesAndEndEarlierOnes() {
        change(A);
        refreshEvery(5, 3);
        for (int i = 0; i < 20; i++) {
            change(A);
            pass(9);
            assertRetrying();
        }
        assertThat(view(A).refresh()).isEqualTo(Refresh.UNDECIDED);
    }

    @Test
    void aChangeBeforeTheLastCalmIsNotBlamed() {
        change(A);
        pass(15);
        change(B);
        refreshEvery(5, 10);
        assertRetrying(B);
    }

    @Test
    void aRetriedEntryStaysBlamedWhenAnotherChanges() {
        change(A);
        refreshEvery(5, 10);
        change(B);
        assertRetrying(A);
        refreshEvery(5, 2);
        assertRetrying(A);
        refreshEvery(5, 1);
        assertRetrying(A, B);
        assertThat(outcome(C).refresh()).isEqualTo(Refresh.RETRYING);
    }

    @Test
    void aNewTextEndsTheStateAndASecondBadOneSetsItAgain() {
        change(A);
        refreshEvery(5, 10);
        change(A);
        assertRetrying();
        refreshEvery(5, 2);
        assertRetrying(A);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 14, 16, 60})
    void anApplicationThatPollsIsNeverRetrying(int seconds) {
        refreshEvery(seconds, 4);
        for (int i = 0; i < 5; i++) {
            change(A);
            for (int read = 0; read < 15; read++) {
                refreshEvery(seconds, 1);
                assertRetrying();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6, 7, 10, 14})
    void anApplicationThatPollsItsEntriesInTurnIsNeverRetrying(int seconds) {
        for (int read = 0; read < 60; read++) {
            if (read % 20 == 10) {
                change(A);
            }
            pass(seconds);
            read(ALL.get(read % ALL.size()));
            assertRetrying();
        }
    }

    @Test
    void theReadsOfAStartNeitherBlameNorExempt() {
        refreshEvery(0, 10);
        assertRetrying();
        pass(1);
        change(A);
        refreshEvery(5, 2);
        assertRetrying(A);
    }

    @Test
    void retriesFromAnEarlierConnectionLeaveTheListenerUndecided() {
        refreshEvery(5, 20);
        assertThat(view(A).refresh()).isEqualTo(Refresh.UNDECIDED);
    }

    @Test
    void anOlderVersionOfOurClientIsNotJudgedByItsReads() {
        version = "Registry-Java-Client:v1.5.0";
        change(A);
        refreshEvery(5, 10);
        assertRetrying();
        assertThat(view(A).refresh()).isEqualTo(Refresh.QUIET);
    }

    @Test
    void aRejectionCountsWhileItsTextIsDueAndItsClientIsConnected() {
        listen(A, publish(A), ListenerOutcome.reported("rejected", "why"));
        pass(3_600);
        assertThat(listeners.failures()).isEqualTo(Map.of(A, List.of(view(A))));
        assertThat(outcome(A).state()).isEqualTo(REJECTED);

        String next = publish(A);
        assertThat(listeners.failures()).isEmpty();
        listen(A, next, ListenerOutcome.reported("rejected", "why"));
        assertThat(listeners.failures()).containsOnlyKeys(A);

        core.operators.connections().gone(client.client, false);
        core.time.advance(Duration.ZERO);
        assertThat(listeners.failures()).isEmpty();
    }

    @Test
    void aReportIsBoundedAndCannotClaimAStateThatTheServerDecides() {
        assertThat(ListenerOutcome.reported("rejected", "a\n\u001b".repeat(1_000))
                        .reason())
                .hasSize(200)
                .matches("[a .]+");
        assertThat(List.of("retrying", "behind", "unknown", ""))
                .allMatch(name -> ListenerOutcome.reported(name, "why").equals(ListenerOutcome.RECEIVED));
    }
}
