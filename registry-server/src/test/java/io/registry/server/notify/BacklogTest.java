package io.registry.server.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.config.ChangeSetMark;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.core.model.config.WriteContext;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which versions of the history are news. */
class BacklogTest {

    private static final long NOW = 1_700_000_000_000L;
    private static final long HOUR = 3_600_000;
    private static final Target TARGET = Samples.target(Format.JSON, Language.EN);

    @Test
    void restoredVersionsAreNeitherChangesNorGaps() {
        ConfigHistory restored = ConfigHistory.EMPTY
                .plus(Samples.version(9, "old", NOW - HOUR, ""))
                .plus(Samples.version(4, "older", NOW - 24 * HOUR, ""));

        Backlog backlog = read(changed(restored, "new", NOW), 0);

        assertThat(backlog.first()).map(change -> change.version().id()).containsExactly(10L);
        assertThat(backlog.restored()).isEqualTo(2);
        assertThat(backlog.afterGap()).isFalse();
    }

    @Test
    void aChangeThroughAMemberWithASlowClockIsSent() {
        ConfigHistory history = changed(changed(ConfigHistory.EMPTY, "first", NOW - 24 * HOUR), "slow", NOW - HOUR);

        assertThat(read(history, 1).first())
                .map(change -> change.version().id())
                .containsExactly(2L);
    }

    @Test
    void aDroppedVersionIsAGapUnlessItWasSent() {
        ConfigHistory both = changed(changed(ConfigHistory.EMPTY, "a", NOW), "b", NOW);

        assertThat(read(both, 0).afterGap()).isFalse();
        assertThat(read(both.without(key("a")), 0).afterGap()).isTrue();
        assertThat(read(both.without(key("b")), 0).afterGap()).isTrue();
        assertThat(read(both.without(key("a")), 1).afterGap()).isFalse();
    }

    @Test
    void aChatGetsAPromotionAsOneChangeButAStopAndALaterEditAsTwo() {
        ConfigHistory history = ConfigHistory.EMPTY
                .plus(endOfRelease(1, NOW))
                .plus(Samples.version(2, "a", NOW, ""))
                .plus(endOfRelease(3, NOW + 1))
                .plus(Samples.version(4, "a", NOW + 2, ""));

        Backlog backlog = Backlog.read(
                history, Cursor.startingAt(0, NOW), Samples.target(Format.SLACK, Language.EN), Integer.MAX_VALUE);

        assertThat(backlog.first())
                .map(change -> change.version().id() + change.promoted())
                .containsExactly("2first", "3", "4");
    }

    @Test
    void aChatGetsAChangeSetAsOneChangeAndAWebhookEachOfItsVersions() {
        ConfigHistory history = ConfigHistory.EMPTY;
        for (int id = 1; id <= 9; id++) {
            ChangeSetMark set = id <= 7 ? new ChangeSetMark("one", 7) : id == 8 ? new ChangeSetMark("two", 1) : null;
            history = history.plus(new ConfigVersion(
                    id,
                    key("e" + id),
                    ConfigVersion.Change.UPDATED,
                    Samples.ENTRY,
                    "ann",
                    "",
                    NOW,
                    "tidy",
                    null,
                    set,
                    WriteAction.NONE));
        }
        Target chat = Samples.target(Format.WECOM, Language.EN);
        Installation installation = Samples.installation("prod", "");

        Backlog backlog = Backlog.read(history, Cursor.startingAt(0, NOW), chat, Integer.MAX_VALUE);

        assertThat(backlog.count()).isEqualTo(3);
        Message message = new Message(List.copyOf(backlog.first()), 0, 0, false);
        assertThat(new ChatText(chat, installation).of(message, false, NOW)).isEqualTo("""
                [registry] prod
                Made 7 changes in public as the change set one by ann: tidy
                - Updated public/G/e1
                - Updated public/G/e2
                - Updated public/G/e3
                - Updated public/G/e4
                - Updated public/G/e5
                Updated public/G/e8 by ann: tidy
                Updated public/G/e9 by ann: tidy""");
        assertThat(read(history, 5).first())
                .map(change -> WebhookEvent.of(new Message(List.of(change), 0, 0, false), installation, NOW))
                .map(event -> event.data().get("dataId") + " " + event.data().get("changeSetId"))
                .containsExactly("e6 one", "e7 one", "e8 two", "e9 null");
    }

    private static ConfigVersion endOfRelease(long id, long atMillis) {
        GrayRule rule = new GrayRule("first", GrayRule.Kind.PERCENT, "10");
        return new ConfigVersion(
                id,
                key("a"),
                ConfigVersion.Change.DELETED,
                Samples.ENTRY,
                "",
                "",
                atMillis,
                "",
                rule,
                null,
                WriteAction.NONE);
    }

    private static Backlog read(ConfigHistory history, long lastId) {
        return Backlog.read(history, Cursor.startingAt(lastId, NOW), TARGET, Integer.MAX_VALUE);
    }

    private static ConfigHistory changed(ConfigHistory history, String dataId, long atMillis) {
        WriteContext context = new WriteContext("alice", "10.0.0.7", atMillis, 1, 30, Long.MAX_VALUE);
        return history.recorded(
                key(dataId), ConfigVersion.Change.CREATED, Samples.ENTRY, null, null, atMillis, context, 1);
    }

    private static ConfigKey key(String dataId) {
        return new ConfigKey("public", "G", dataId);
    }
}
