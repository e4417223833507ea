package io.registry.server.notify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.WriteAction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The texts, signatures and pace of messages for chat robots. */
class ChatMessagesTest {

    private static final String CONSOLE = "http://r/";

    @Test
    void signaturesEqualTheSamples() {
        assertThat(Signatures.dingTalk("demo", 1_700_000_000_000L))
                .isEqualTo("xfnlAuOK5y01v9a1lNRpnLkBRS0dfla0aOWLQMANQuE=");
        assertThat(Signatures.feishu("demo", 1_700_000_000L)).isEqualTo("8oT2n3SMKFfEnDoiwer8BUM/SjKLwe9SqoEIHlhDTKo=");
    }

    private static String text(Format format, Language language, String label, Message message) {
        return new ChatText(Samples.target(format, language), Samples.installation(label, CONSOLE))
                .of(message, false, 100_000);
    }

    private static Message day() {
        Incident.Finding orders = Samples.outage("orders", null);
        Incident.Finding lost = Incident.Finding.of(
                "no-majority",
                Reason.NO_MAJORITY.critical("a:8848", Map.of("needed", 2, "total", 3)),
                List.of("b:8848", "c:8848"));
        ConfigKey key = new ConfigKey(Samples.GENERATED, "G", "a b*.");
        ConfigVersion late = new ConfigVersion(7, key, ConfigVersion.Change.UPDATED, Samples.ENTRY, "", "", 0, "");
        return new Message(
                List.of(
                        Samples.started(lost),
                        Samples.started(orders),
                        Samples.ended(orders, false),
                        Samples.ended(Incident.Finding.of(Reason.UNREACHABLE.warning("b:8848")), false),
                        new Notice.Change(late, "first"),
                        new Notice.Change(Samples.version(8, "app.yaml", 90_000, "raise the timeout"), "")),
                0,
                2,
                true);
    }

    @Test
    void aMessageSaysWhereWhenAndWhatToDo() {
        assertThat(text(Format.WECOM, Language.EN, "staging", day())).isEqualTo("""
                [registry] staging
                Problem: a:8848 reaches fewer than 2 of the 3 members, itself included. Configuration, persistent \
                instances, settings and accounts cannot be changed. Since 1970-01-01 08:00:00 GMT+8.
                Missing members: b:8848, c:8848
                What to do: Start the members that are down, or repair the network between them.
                http://r/#/now
                Problem: public/G/orders has lost all its instances. Subscriptions: 2. Since 1970-01-01 08:00:00 GMT+8.
                http://r/#/service?namespaceId=public&groupName=G&serviceName=orders
                Resolved: public/G/orders serves again. (1970-01-01 08:00:00 GMT+8)
                Resolved: The problem "Member down" of b:8848 has ended. (1970-01-01 08:00:00 GMT+8)
                Promoted gray release first of prod/G/a b*. (1970-01-01 08:00:00 GMT+8)
                http://r/#/versions?namespaceId=0b9c3f6e-52a1-4c47-9d0e-7f3a1b2c4d5e&groupName=G&dataId=a+b%2A%2E&to=7
                Updated public/G/app.yaml by alice from 10.0.0.7: raise the timeout
                http://r/#/versions?namespaceId=public&groupName=G&dataId=app.yaml&to=8
                Changes of configuration that are not listed: 2.
                Changes may be missing, because the history no longer holds them.""");
    }

    @Test
    void aChineseMessageHasTheSentencesOfTheConsole() {
        assertThat(text(Format.WECOM, Language.ZH, "预发", day()).lines())
                .filteredOn(line -> !line.startsWith(CONSOLE))
                .containsExactly(
                        "[registry] 预发",
                        "故障：3 个节点中，a:8848 能连通的（含自身）不足 2 个，无法修改配置、持久化实例、设置和账号。开始于 1970-01-01 08:00:00 GMT+8。",
                        "失联节点：b:8848, c:8848",
                        "处理建议：请启动已停止的节点，或修复节点间的网络。",
                        "故障：public/G/orders 的实例已全部消失，仍有 2 个订阅。开始于 1970-01-01 08:00:00 GMT+8。",
                        "已恢复：public/G/orders 已重新提供服务。（1970-01-01 08:00:00 GMT+8）",
                        "已解除：b:8848 的问题“节点不可达”已结束。（1970-01-01 08:00:00 GMT+8）",
                        "已将 prod/G/a b*. 的灰度 first 全量发布（1970-01-01 08:00:00 GMT+8）",
                        "已修改 public/G/app.yaml，操作人 alice，来自 10.0.0.7，说明：raise the timeout",
                        "未列出的配置变更：2 条。",
                        "历史版本已不完整，可能遗漏了部分变更。");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "of-a-later-version", "no-majority"})
    void aProblemWithoutItsTranslationOrItsValuesStaysEnglish(String reason) {
        Problem problem = new Problem(
                Problem.Kind.BACKUP, Problem.Severity.WARNING, "a", "It is late.", "Wait.", 0, reason, Map.of());
        Message message = new Message(List.of(Samples.started(Incident.Finding.of(problem))), 0, 0, false);

        assertThat(text(Format.FEISHU, Language.ZH, "prod", message)).contains("故障：It is late.");
    }

    @Test
    void aTranslatedProblemKeepsItsCause() {
        Problem problem = Reason.BACKUP_LATE.warning("a", Map.of("cause", "No space left on device"));
        Message message = new Message(List.of(Samples.started(Incident.Finding.of(problem))), 0, 0, false);

        assertThat(text(Format.FEISHU, Language.ZH, "prod", message))
                .contains("故障：a 的定时备份未按时完成。原因：No space left on device。开始于");
    }

    @ParameterizedTest
    @EnumSource(names = "JSON", mode = EnumSource.Mode.EXCLUDE)
    void noValueCanMentionAnybodyOrBeginALine(Format format) {
        String hostile = "<!channel>@all<at\u202e`[x](http://a)&\n\u2028\ud83d";
        ConfigVersion version = everywhere(hostile);
        Incident.Finding service = Samples.outage("<!channel><@U1>", hostile);
        Incident.Finding backup = Incident.Finding.of(Reason.BACKUP_LATE.warning(hostile, Map.of("cause", hostile)));
        List<Notice> notices = List.of(
                new Notice.Change(version, ""),
                Samples.started(service),
                new Notice.Started(service, List.of(), 2),
                Samples.started(backup),
                Samples.ended(service, false));

        String linked = text(format, Language.ZH, hostile, new Message(notices, 0, 0, false));

        String text = linked.replaceAll("\n" + CONSOLE + "#/\\w+(\\?[\\w=&%+.-]+)?(?=\n)", "");
        assertThat(text.lines()).hasSize(7);
        assertThat(text.substring("[registry]".length()))
                .contains("＜!channel＞＠all")
                .doesNotContain("<", ">", "@", "&", "[", "]", "://", "\u202e", "\u2028", "\ud83d");
        String outsideCode = format == Format.SLACK ? text.replaceAll("`[^`\n]+`", "") : "";
        assertThat(outsideCode).doesNotContain("channel", "`");
        assertThat(text.contains("`")).isEqualTo(format == Format.SLACK);
    }

    @ParameterizedTest
    @CsvSource({"配, EN", "😀, EN", "@, EN", "😀, ZH"})
    void theLongestValuesFitWeComAndAllAreCounted(String character, Language language) {
        String longest = character.repeat(1_024);
        List<Notice> notices = Collections.nCopies(10, new Notice.Change(everywhere(longest), ""));
        Notice problem = Samples.started(Incident.Finding.of(
                "no-majority", Reason.NO_REPLICATION.critical(longest, Map.of("address", longest)), List.of(longest)));

        String text = text(Format.WECOM, language, longest, new Message(notices, 0, 990, true));
        String alert = text(Format.WECOM, language, longest, new Message(List.of(problem), 100, 0, false));

        long listed = text.lines().filter(line -> line.contains("ggg")).count();
        assertThat(text.getBytes(UTF_8).length).isLessThanOrEqualTo(2_000);
        assertThat(alert.getBytes(UTF_8).length).isLessThanOrEqualTo(2_000);
        assertThat(new String(text.getBytes(UTF_8), UTF_8)).isEqualTo(text);
        assertThat(listed).isPositive();
        assertThat(text).contains(String.valueOf(1_000 - listed));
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
                new GrayRule("g".repeat(64), GrayRule.Kind.PERCENT, "10"),
                null,
                WriteAction.NONE);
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
