package io.registry.server.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.MockReceiver;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which answers of a chat accept a message, and which ask for it again. */
class ChatAnswersTest {

    private static final Message GREETING = new Message(List.of(new Notice.Greeting("ops", 0)), 0, 0, false);
    private static final Message OUTAGE =
            new Message(List.of(Samples.started(Samples.outage("13800138000", null))), 0, 0, false);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SLACK    | 200 | ok                                     | accepted
            SLACK    | 200 | {"success":true}                       | accepted
            SLACK    | 202 | ''                                     | accepted
            SLACK    | 200 | ' <!DOCTYPE html><p>Log in'            | status 200 with an HTML page
            SLACK    | 200 | \ufeff<html>                           | status 200 with an HTML page
            SLACK    | 200 | {"ok":true}                            | accepted
            SLACK    | 200 | {"name":"spaces/A/messages/B"}         | accepted
            SLACK    | 200 | {"ok":true,"code":1}                   | accepted
            SLACK    | 200 | {"code":0,"errcode":0}                 | accepted
            SLACK    | 200 | {"code":200,"msg":"sent"}              | accepted
            SLACK    | 200 | {"ok":false,"error":"not_authed"}      | status 200, ok false
            SLACK    | 200 | {"success":false}                      | status 200, success false
            SLACK    | 200 | {"code":19002,"msg":"params error"}    | status 200, code 19002
            SLACK    | 200 | {"errcode":40008}                      | status 200, errcode 40008
            SLACK    | 200 | {"errcode":-1}                         | status 200, errcode -1
            SLACK    | 400 | {"success":false}                      | status 400
            FEISHU   | 400 | {"code":9499,"msg":"too many request"} | status 400, code 9499
            DINGTALK | 200 | {"errcode":430104}                     | status 200, errcode 430104
            """)
    void anAnswerIsJudged(Format format, int status, String body, String expected) {
        try (MockReceiver chat = new MockReceiver("ops", format.name().toLowerCase(Locale.ROOT))) {
            // Slack calls its own "ok" HTML.
            chat.fail(MockReceiver.answer(status, body, "Content-Type", "text/html"));

            Optional<Failure> failure = receiver(chat, format).send(GREETING);

            assertThat(failure.map(Failure::cause).orElse("accepted")).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FEISHU   | 400 | {"code":230028}
            DINGTALK | 200 | {"errcode":430104}
            WECOM    | 200 | {"errcode":40058}
            SLACK    | 403 | <html>Blocked by the firewall
            """)
    void aTextThatIsRefusedThreeTimesGoesAsCounts(Format format, int status, String body) {
        try (MockReceiver chat = new MockReceiver("ops", format.name().toLowerCase(Locale.ROOT))) {
            chat.fail(call -> call.text().contains("13800138000"), MockReceiver.answer(status, body));
            Receiver receiver = receiver(chat, format);

            for (int round = 0; round < 2; round++) {
                assertThat(receiver.send(OUTAGE)).isPresent();
                assertThat(receiver.send(OUTAGE)).isPresent();
                assertThat(receiver.send(OUTAGE)).isEmpty();
            }

            assertThat(chat.accepted()).hasSize(2).allMatch(call -> call.text().endsWith(": 1."));
        }
    }

    @ParameterizedTest
    @CsvSource({"200, 7", "429, 5"})
    void aChatThatRefusedEverythingGetsTheWholeText(int status, int calls) {
        try (MockReceiver chat = new MockReceiver("ops", "feishu")) {
            chat.fail(MockReceiver.answer(status, "{\"code\":19021}"));
            Receiver receiver = receiver(chat, Format.FEISHU);
            for (int attempt = 0; attempt < 4; attempt++) {
                assertThat(receiver.send(OUTAGE)).isPresent();
            }

            chat.recover();

            assertThat(receiver.send(OUTAGE)).isEmpty();
            assertThat(chat.accepted())
                    .singleElement()
                    .matches(call -> call.text().contains("13800138000"));
            assertThat(chat.calls()).hasSize(calls);
        }
    }

    private static Receiver receiver(MockReceiver chat, Format format) {
        Target target =
                new Target("ops", URI.create(chat.url()), format, "", Language.EN, Set.of(), List.of(), List.of());
        Installation prod = Samples.installation("prod", "");
        return new Receiver(new Requests(target, prod, new ChatText(target, prod)), () -> 0);
    }
}
