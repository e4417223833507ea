package io.registry.server.e2e.writes;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One case on one route. Queries are written without escapes. In all texts {@code $$} stands for a name that only this
 * trial uses, which also fills the variables of the route's path.
 */
final class Trial {

    /** The ways in which Nacos's API reports a failure with status 200. */
    private static final Pattern DECLINED = Pattern.compile(
            "^false$|\"updated\":\\[]|\"data\":false|\"code\":(?!(0|200|10200)\\b)|\"failData\":\\[\\{");

    private final TestServer server;
    private final String method;
    private final String path;
    private final String name = Unique.name("w") + "x";
    private boolean sawChange;

    Trial(TestServer server, String route) {
        this.server = server;
        this.method = route.substring(0, route.indexOf(' '));
        this.path = route.substring(method.length() + 1).replace("{}", "$$");
    }

    TestServer server() {
        return server;
    }

    String path() {
        return path;
    }

    boolean sawChange() {
        return sawChange;
    }

    String named(String text) {
        return text.replace("$$", name);
    }

    /** Prepares the target with a call that must succeed. */
    Trial given(String givenMethod, String target) {
        return given(server.http(), givenMethod, target);
    }

    Trial given(Http http, String givenMethod, String target) {
        Http.Response response = send(http, givenMethod, target);
        assertThat(isSuccess(response)).as("%s", response).isTrue();
        return this;
    }

    /** Returns a client that sends a JSON body. */
    Http json(String body) {
        return server.http().json(named(body));
    }

    Http.Response get(String target) {
        return send(server.http().header("Accept", "application/json"), "GET", target);
    }

    /** Returns the first group of an expression in a response. */
    String find(String target, String expression) {
        String body = get(target).ok();
        Matcher matcher = Pattern.compile(expression).matcher(body);
        assertThat(matcher.find()).as("%s in %s", expression, body).isTrue();
        return matcher.group(1);
    }

    void await(String target, String text) {
        Await.until(
                named(target + " shows " + text),
                Duration.ofSeconds(30),
                () -> get(target).body().contains(named(text)));
    }

    /** Describes a call of the route. It is sent when its outcome is named. */
    Write write(String query) {
        return write(server.http(), query);
    }

    Write write(Http http, String query) {
        return new Write(() -> send(http, method, path + "?" + query));
    }

    private Http.Response send(Http http, String sentMethod, String target) {
        String[] parts = named(target).split("\\?", 2);
        Object[] parameters = Stream.of(parts)
                .skip(1)
                .filter(query -> !query.isEmpty())
                .flatMap(query -> Stream.of(query.split("&", -1)))
                .flatMap(pair -> Stream.of(pair.split("=", 2)))
                .toArray();
        return http.exchange(sentMethod, parts[0], parameters);
    }

    private static boolean isSuccess(Http.Response response) {
        return response.statusCode() < 300 && !DECLINED.matcher(response.body()).find();
    }

    /** A call between two reads. The second follows it at once. */
    final class Write {

        private final Supplier<Http.Response> call;

        private Write(Supplier<Http.Response> call) {
            this.call = call;
        }

        void adds(String read, String... texts) {
            adds(() -> get(read).body(), texts);
        }

        void adds(Supplier<String> read, String... texts) {
            assertThat(read.get()).as("before the write").doesNotContain(all(texts));
            succeed();
            assertThat(read.get()).as("after the write").contains(all(texts));
            sawChange = true;
        }

        void removes(String read, String... texts) {
            assertThat(get(read).body()).as("before the write").contains(all(texts));
            succeed();
            assertThat(get(read).body()).as("after the write").doesNotContain(all(texts));
            sawChange = true;
        }

        /** Expects a success without a change: there was nothing to do, or the manual says so. */
        void leaves(String read) {
            String before = get(read).body();
            succeed();
            assertThat(get(read).body()).isEqualTo(before);
        }

        /** Expects a response that tells the caller that nothing was changed. */
        void isDeclined(String read) {
            String before = get(read).body();
            Http.Response response = call.get();
            assertThat(isSuccess(response)).as("a success: %s", response).isFalse();
            assertThat(response.statusCode()).as("%s", response).isLessThan(500).isNotEqualTo(405);
            assertThat(get(read).body()).isEqualTo(before);
        }

        private void succeed() {
            Http.Response response = call.get();
            assertThat(isSuccess(response)).as("a success: %s", response).isTrue();
        }

        private String[] all(String[] texts) {
            return Stream.of(texts).map(Trial.this::named).toArray(String[]::new);
        }
    }
}
