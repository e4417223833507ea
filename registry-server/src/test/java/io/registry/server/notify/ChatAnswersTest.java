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
            DINGTALK | 200 | {"errcode":430104}                     | only the counts
            """)
    void anAnswerIsJudged(Format format, int status, String body, String expected) {
        try (MockReceiver chat = new MockReceiver("ops", format.name().toLowerCase(Locale.ROOT))) {
            // Slack calls its own "ok" HTML.
            chat.fail(MockReceiver.answer(status, body, "Content-Type", "text/html"));
            Target target =
                    new Target("ops", URI.create(chat.url()), format, "", Language.EN, Set.of(), List.of(), List.of());
            Message greeting = new Message(List.of(new Notice.Greeting("ops", 0)), 0, 0, false);
            Installation prod = Samples.installation("prod", "");
            Requests requests = new Requests(target, prod, new ChatText(target, prod));

            Optional<Failure> failure = new Receiver(requests, () -> 0).send(greeting, false);

            assertThat(failure.map(each -> each.contentRefused() ? "only the counts" : each.cause())
                            .orElse("accepted"))
                    .isEqualTo(expected);
        }
    }
}
