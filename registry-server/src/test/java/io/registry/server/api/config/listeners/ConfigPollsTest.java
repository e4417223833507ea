package io.registry.server.api.config.listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.RegistryException;
import io.registry.server.api.config.ConfigFixture;
import io.registry.server.core.ManualTime;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.push.ConfigListenerView;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Params;
import io.registry.server.http.Response;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Long polls end on a change or a timeout, and share a memory budget. */
class ConfigPollsTest {

    private final ConfigFixture member = new ConfigFixture();
    private final ManualTime time = member.time;
    private ConfigPolls polls = member.polls;

    private CompletableFuture<Response> poll(String entries) {
        return poll(entries, "30000");
    }

    private CompletableFuture<Response> poll(String entries, String timeout) {
        Map<String, String> headers = Map.of("Long-Pulling-Timeout", timeout, "Client-AppName", "shop");
        String query = "Listening-Configs=" + URLEncoder.encode(entries, StandardCharsets.UTF_8);
        return polls.begin(new HttpCall(
                        "POST", "/v1/cs/configs/listener", Params.parse(query, new byte[0]), headers::get, "127.0.0.1"))
                .toCompletableFuture();
    }

    private static String absent(String dataId) {
        return dataId + "\u0002G\u0002\u0001";
    }

    private static String body(CompletableFuture<Response> answer) {
        return new String(answer.join().head(), StandardCharsets.UTF_8);
    }

    @Test
    void aPollEndsWithTheChangeOfOneOfItsEntriesOrJustBeforeItsTime() {
        CompletableFuture<Response> first = poll(absent("a") + absent("b"));
        CompletableFuture<Response> second = poll(absent("c"));

        time.advance(Duration.ofSeconds(5));
        assertThat(first).isNotDone();
        member.publish("b");
        assertThat(body(first)).isEqualTo("b%02G%01\n");

        time.advance(Duration.ofSeconds(24));
        assertThat(second).isNotDone();
        time.advance(Duration.ofSeconds(1));
        assertThat(body(second)).isEmpty();
    }

    @Test
    void aPollWithOutdatedContentIsAnsweredAtOnce() {
        member.publish("a");

        assertThat(body(poll(absent("a") + absent("b")))).isEqualTo("a%02G%01\n");
    }

    @Test
    void pollsOverTheBudgetAreRejectedUntilOthersEnd() {
        List<CompletableFuture<Response>> held = List.of(poll(absent("a")), poll(absent("b")), poll(absent("c")));
        held.forEach(each -> assertThat(each).isNotDone());

        assertThatThrownBy(() -> poll(absent("d") + absent("e")))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("polls for configuration: ");
        member.publish("a");
        member.publish("b");

        assertThat(poll(absent("d") + absent("e"))).isNotDone();
    }

    @Test
    void aRefusalIsSentAfterAPauseAndAStopWaitsForNoPoll() {
        CompletableFuture<Response> refused = polls.refused(Response.OK).toCompletableFuture();
        CompletableFuture<Response> held = poll(absent("a"));
        assertThat(refused).as("CR-12, CR-15").isNotDone();

        time.advance(Duration.ofSeconds(2));
        assertThat(refused).isDone();

        polls.release();
        assertThat(held).isDone();
        assertThat(poll(absent("a"))).isDone();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"CFG-53 CFH-78, 30, 10000, ''", "CFG-55, 30000, 29500, ''", "CFG-51, 30000, 29500, public"})
    void pollOfAnUnchangedEntryIsHeld(String item, String timeout, long heldMillis, String tenant) {
        member.publish("a");
        CompletableFuture<Response> poll =
                poll("a\u0002G\u00021cb251ec0d568de6a929b520c4aed8d1\u0002" + tenant + "\u0001", timeout);

        time.advance(Duration.ofMillis(heldMillis - 1));
        assertThat(poll).as(item).isNotDone();
        time.advance(Duration.ofMillis(1));
        assertThat(poll).isDone();
        assertThat(body(poll)).isEmpty();
    }

    @Test
    void memberThatLagsLetsADifferingClientAskAgainSoon() {
        member.publish("a");
        member.complete = () -> false;
        CompletableFuture<Response> poll = poll("a\u0002G\u0002other\u0001");
        assertThat(poll).isNotDone();

        time.advance(Duration.ofSeconds(2));

        assertThat(poll).isDone();
        assertThat(body(poll)).isEmpty();
    }

    @Test
    void aClientThatMayBeAheadIsNotSentToTheTextsByWhichTheMemberCatchesUp() {
        member.complete = () -> false;
        CompletableFuture<Response> ahead = poll("a\u0002G\u0002newer\u0001");
        CompletableFuture<Response> level = poll(absent("a"));

        member.publish("a");

        assertThat(body(level)).isEqualTo("a%02G%01\n");
        time.advance(Duration.ofSeconds(2));
        assertThat(body(ahead)).isEmpty();
    }

    @Test
    void openPollsAreListed() {
        assertThat(List.of(poll(absent("a")), poll(absent("a")))).noneMatch(CompletableFuture::isDone);

        assertThat(polls.list(new ConfigKey("", "G", "a"), 1))
                .isEqualTo(new ConfigListeners.Listing(
                        2,
                        List.of(new ConfigListenerView(
                                "127.0.0.1",
                                "shop",
                                Origin.Protocol.HTTP,
                                "",
                                new GrayClient("127.0.0.1", Map.of(), "")))));
    }

    @Test
    void fullStoreTakesChangesButNoNewEntry() {
        List.of("a", "b", "c", "a").forEach(member::publish);

        assertThatThrownBy(() -> member.publish("d"))
                .hasMessage("configuration entries: 3 and 1 more (expected: at most 3)");
    }

    @Test
    void openRequestsAreBoundedButAStaleClientIsStillAnswered() {
        member.publish("changed");
        polls = member.pollsWithRoom(1 << 20);
        for (int round = 0; round < 2; round++) {
            IntStream.range(0, 8).forEach(i -> assertThat(poll(absent("a"))).isNotDone());

            assertThatThrownBy(() -> poll(absent("a"))).hasMessageContaining("8 are open");
            assertThat(body(poll(absent("changed")))).isEqualTo("changed%02G%01\n");
            assertThat(polls.refused(Response.OK)).isNotDone();
            assertThat(polls.refused(Response.OK)).isDone();
            time.advance(Duration.ofSeconds(30));
        }
    }
}
