package io.registry.server.notify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The texts, signatures and pace of messages for chat robots. */
class ChatMessagesTest {

    @Test
    void signaturesEqualTheSamples() {
        assertThat(Signatures.dingTalk("demo", 1_700_000_000_000L))
                .isEqualTo("xfnlAuOK5y01v9a1lNRpnLkBRS0dfla0aOWLQMANQuE=");
        assertThat(Signatures.feishu("demo", 1_700_000_000L)).isEqualTo("8oT2n3SMKFfEnDoiwer8BUM/SjKLwe9SqoEIHlhDTKo=");
    }

    @Test
    void aMessageNamesTheClusterAndEachEvent() {
        Incident.Finding orders = Samples.outage("orders");
        List<Notice> notices = List.of(
                new Notice.Started(orders),
                new Notice.Ended(orders.incident()),
                new Notice.Change(Samples.version(1, "app.yaml", 0, "raise the timeout")));

        assertThat(new ChatText(Format.WECOM, "prod").of(new Message(notices, 2, true), false))
                .isEqualTo("""
                [registry] prod
                Problem: public/G/orders has lost all its instances. Subscriptions: 2.
                No longer reported: service-down public/G/orders
                Updated public/G/app.yaml by alice from 10.0.0.7: raise the timeout
                Not listed: 2 changes of configuration.
                Changes may be missing, because the history no longer holds them.""");
    }

    @ParameterizedTest
    @EnumSource(names = "JSON", mode = EnumSource.Mode.EXCLUDE)
    void noValueCanMentionAnybodyOrBeginALine(Format format) {
        String hostile = "<!channel>@all<at\u202e`[x](http://a)&\n\u2028\ud83d";
        ConfigVersion version = everywhere(hostile);
        Incident.Finding service = Samples.outage("<!channel><@U1>");
        List<Notice> notices =
                List.of(new Notice.Change(version), new Notice.Started(service), new Notice.Ended(service.incident()));

        String text = new ChatText(format, hostile).of(new Message(notices, 0, false), false);

        assertThat(text.lines()).hasSize(4);
        assertThat(text.substring("[registry]".length()))
                .contains("＜!channel＞＠all")
                .doesNotContain("<", ">", "@", "&", "[", "]", "://", "\u202e", "\u2028", "\ud83d");
        String outsideCode = format == Format.SLACK ? text.replaceAll("`[^`\n]+`", "") : "";
        assertThat(outsideCode).doesNotContain("channel", "`");
        assertThat(text.contains("`")).isEqualTo(format == Format.SLACK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"配", "😀", "@"})
    void theLongestValuesFitWeComAndAllAreCounted(String character) {
        String longest = character.repeat(1_024);
        List<Notice> notices = Collections.nCopies(10, new Notice.Change(everywhere(longest)));

        String text = new ChatText(Format.WECOM, longest).of(new Message(notices, 990, true), false);

        long listed = text.lines().filter(line -> line.startsWith("Updated ")).count();
        assertThat(text.getBytes(UTF_8).length).isLessThanOrEqualTo(2_000);
        assertThat(new String(text.getBytes(UTF_8), UTF_8)).isEqualTo(text);
        assertThat(listed).isPositive();
        assertThat(text).contains("Not listed: " + (1_000 - listed) + " changes");
    }

    private static ConfigVersion everywhere(String value) {
        return new ConfigVersion(
                1,
                new ConfigKey("public", "G", value),
                ConfigVersion.Change.UPDATED,
                Samples.ENTRY,
                value,
                value,
                0,
                value,
                new GrayRule("g".repeat(64), GrayRule.Kind.PERCENT, "10"));
    }

    @Test
    void retriesSlowDownToTenMinutesUnlessTheReceiverAsksForMore() {
        Pace pace = new Pace(Format.JSON);
        List<Integer> seconds = new ArrayList<>();
        for (int asked : new int[] {0, 0, 45, 0, 0, 0, 0, 0, 0, 900, 1_000_000}) {
            pace.failed(Duration.ofSeconds(asked), 0);
            int waited = 0;
            while (pace.isPausing(waited * 1_000L)) {
                waited++;
            }
            seconds.add(waited);
        }

        assertThat(seconds).containsExactly(5, 10, 45, 40, 80, 160, 320, 600, 600, 900, 3_600);
    }

    @Test
    void aChatMessageWaitsForAFloodToEndButNotForEver() {
        Pace pace = new Pace(Format.SLACK);
        int second = 0;
        while (!pace.hasGathered(second + 1, second * 1_000L)) {
            second++;
        }
        assertThat(second).isEqualTo(15);

        pace.succeeded(15_000);
        assertThat(pace.isPausing(44_999)).isTrue();
        assertThat(pace.hasGathered(1, 45_000)).isFalse();
        assertThat(pace.hasGathered(1, 47_000)).isTrue();
    }
}
