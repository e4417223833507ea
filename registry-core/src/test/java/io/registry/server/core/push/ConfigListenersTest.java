package io.registry.server.core.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.CoreFixture;
import io.registry.server.core.UnkeptLog;
import io.registry.server.core.config.ConfigEvents;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Configuration listeners and fuzzy watches on a virtual clock. */
class ConfigListenersTest {
    private static final ConfigKey KEY = new ConfigKey("", "G", "a");
    static final ConfigListeners.Polls NO_POLLS = new ConfigListeners.Polls() {
        @Override
        public ConfigListeners.Listing list(ConfigKey key, int max) {
            return new ConfigListeners.Listing(0, List.of());
        }

        @Override
        public Stream<ConfigListeners.Poller> clients(Predicate<ConfigKey> wanted) {
            return Stream.empty();
        }
    };

    private final CoreFixture core = new CoreFixture();
    private final ConfigListeners listeners = core.configListeners;
    private final UnkeptLog log = new UnkeptLog(core.loop, core.store, new ConfigEvents(core.events), () -> true);

    ConfigListenersTest() {
        core.start(List.of());
    }

    private static ConfigListenerView holding(String md5) {
        return new ConfigListenerView(
                "127.0.0.1", "shop", Origin.Protocol.GRPC, md5, new GrayClient("127.0.0.1", Map.of(), ""));
    }

    private CoreFixture.Receiver listen(CoreFixture.Receiver client, String md5) {
        listeners
                .listen(client.client, Map.of(new ConfigListeners.Named(KEY, ""), holding(md5)))
                .toCompletableFuture()
                .join();
        return client;
    }

    private void publish(ConfigKey key, String text) {
        apply(new ConfigCommand.PutConfig(key, new ConfigEntry(text, text, "text", "", "", 0, 0, 1), Precondition.ANY));
    }

    private void apply(PersistentCommand command) {
        var unused = log.propose(command);
        core.time.advance(Duration.ZERO);
    }

    private ConfigListeners.Listing list(int max) {
        return listeners.list(KEY, max, NO_POLLS).toCompletableFuture().join();
    }

    @Test
    void listIsBoundedAndHasTheLastReportedMd5() {
        listen(listen(core.connect("1"), "old"), "new");
        listen(core.connect("2"), "old");

        assertThat(list(1)).isEqualTo(new ConfigListeners.Listing(2, List.of(holding("new"))));
    }

    @Test
    void theSearchForAListenerOfEachEntryEndsAtTheFirst() {
        IntStream.range(0, 100).forEach(i -> listen(core.connect("c" + i), "text" + i));
        AtomicLong visited = new AtomicLong();
        Predicate<ConfigListenerView> third = view -> visited.incrementAndGet() == 3;

        var found = listeners.firstOfEach(List.of(KEY, new ConfigKey("", "G", "other")), third, NO_POLLS);

        assertThat(found.toCompletableFuture().join()).containsExactly(Map.entry(KEY, holding("text2")));
        assertThat(visited).hasValue(3);
    }

    @Test
    void listenersOfOneEntryAreNotifiedInTheirOwnSpellingOfItsNamespace() {
        List<String> tenants = List.of("", "public", "");
        List<CoreFixture.Receiver> clients =
                IntStream.range(0, 3).mapToObj(i -> core.connect("c" + i)).toList();
        for (int i = 0; i < 3; i++) {
            listeners
                    .listen(clients.get(i).client, Map.of(new ConfigListeners.Named(KEY, tenants.get(i)), holding("")))
                    .toCompletableFuture()
                    .join();
        }

        publish(KEY, "text");

        assertThat(clients)
                .map(client -> ((Push.Config) client.pushes.get(0)).entry().tenant())
                .isEqualTo(tenants);
    }

    @Test
    void listenersAndWatchesEndWithTheirConnection() {
        CoreFixture.Receiver client = watch(listen(core.connect("1"), ""), "public>>G>>*");

        core.operators.connections().gone(client.client, false);
        core.time.advance(Duration.ZERO);

        assertThat(list(1).total()).as("CFG-29").isZero();
        assertThat(listeners.patterns(client.client)).isEmpty();
    }

    @Test
    void undecidedListenerIsNotifiedWhenTheMemberHasCaughtUp() {
        publish(KEY, "new");
        CoreFixture.Receiver client = listen(core.connect("1"), "old");
        AtomicBoolean caughtUp = new AtomicBoolean();
        listeners.notifyWhen(caughtUp::get, (entry, listener) -> false, client.client, List.of(KEY));
        core.time.advance(Duration.ofSeconds(10));
        assertThat(client.pushes).isEmpty();

        caughtUp.set(true);
        core.time.advance(Duration.ofSeconds(1));

        assertThat(client.pushes).hasSize(1);
    }

    @Test
    void aListenerThatMayBeAheadHearsNothingOfTheTextsByWhichTheMemberCatchesUp() {
        publish(KEY, "oldest");
        CoreFixture.Receiver ahead = listen(core.connect("1"), "new");
        CoreFixture.Receiver level = listen(core.connect("2"), "old");
        listeners.notifyWhen(() -> false, (entry, listener) -> false, ahead.client, List.of(KEY));
        listeners.notifyWhen(() -> false, (entry, listener) -> false, level.client, List.of(KEY));
        core.time.advance(Duration.ZERO);
        listen(level, "oldest");

        publish(KEY, "old");

        assertThat(ahead.pushes).isEmpty();
        assertThat(level.pushes).hasSize(1);
    }

    @Test
    void onlyTheLastNotificationIsAwaitedAndResent() {
        CoreFixture.Receiver client = listen(core.connect("1"), "");

        for (int i = 0; i < 100; i++) {
            publish(KEY, "text " + i);
        }

        assertThat(core.pushes.outstanding()).isOne();
        core.time.advance(Duration.ofMinutes(1));
        assertThat(client.pushes).as("with two retries").hasSize(102);
        assertThat(core.pushes.outstanding()).isZero();
    }

    @Test
    void acknowledgedNotificationIsNotResent() {
        CoreFixture.Receiver client = listen(core.connect("1"), "");
        publish(KEY, "text");

        core.operators
                .connections()
                .acknowledged(client.client, client.pushes.get(0).id(), true);
        core.time.advance(Duration.ofMinutes(1));

        assertThat(client.pushes).hasSize(1);
    }

    @Test
    void tenThousandListenersLeaveRoomForOtherTurns() {
        List<CoreFixture.Receiver> all = IntStream.range(0, 10_000)
                .mapToObj(i -> listen(core.connect("c" + i), ""))
                .toList();
        AtomicLong notifiedBefore = new AtomicLong();
        core.witness = event -> core.loop.post(() -> notifiedBefore.set(
                all.stream().filter(client -> !client.pushes.isEmpty()).count()));

        publish(KEY, "text");

        assertThat(notifiedBefore).hasValueBetween(1, 128);
        assertThat(all).allMatch(client -> client.pushes.size() == 1);
    }

    private CoreFixture.Receiver watch(CoreFixture.Receiver client, String pattern, String... known) {
        listeners
                .watch(client.client, FuzzyPattern.parse(pattern), false, List.of(known))
                .toCompletableFuture()
                .join();
        core.time.advance(Duration.ofSeconds(1));
        return client;
    }

    private static List<String> told(CoreFixture.Receiver client) {
        return client.pushes.stream()
                .map(push -> push instanceof Push.FuzzyChange change
                        ? (change.added() ? "add " : "delete ") + change.service()
                        : String.join(" ", ((Push.FuzzySync) push).services()))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "public>>G>>a*, a+G+public ab+G+public",
        "public>>G*>>a, a+G+public a+GG+public",
        "public>>*>>*b, b+F+public ab+G+public",
        "test>>*>>*, a+G+test"
    })
    void watchFindsItsMatches(String pattern, String keys) {
        List.of(
                        KEY,
                        new ConfigKey("", "G", "ab"),
                        new ConfigKey("", "G", "c"),
                        new ConfigKey("", "GG", "a"),
                        new ConfigKey("", "F", "b"),
                        new ConfigKey("test", "G", "a"))
                .forEach(key -> publish(key, "text"));

        assertThat(told(watch(core.connect("1"), pattern))).containsExactly(keys);
    }

    @Test
    void watchReportsAdditionsAndRemovalsButNoNewText() {
        apply(FeatureLevel.commit(FeatureLevel.VERSION_2_0));
        apply(new ConfigCommand.DeleteConfig(
                new ConfigKey("public", "G", "gone"), new WriteContext("", "", 1, 1, 1, 1_000)));
        CoreFixture.Receiver client =
                watch(core.connect("1"), "public>>G>>*", "gone+G+public", "lost+G+public", "malformed");

        publish(KEY, "1");
        publish(KEY, "2");
        apply(new ConfigCommand.RemoveConfig(KEY));

        assertThat(told(client)).containsExactly("delete gone+G+public", "add a+G+public", "delete a+G+public");
    }
}
