package io.registry.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.error.RegistryException;
import io.registry.api.listen.FuzzyWatchEvent;
import io.registry.api.listen.FuzzyWatcher;
import io.registry.api.model.Instance;
import io.registry.client.stub.Await;
import io.registry.client.stub.StubServer;
import io.registry.proto.codec.Answers;
import io.registry.proto.codec.Pushes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Watches of patterns, as a server meets them. */
class FuzzyWatchTest extends WithStubServer {

    @Test
    void aWatcherWhoseExecutorFailsDoesNotCostOthersTheEvent() {
        FuzzyWatcher deaf = new FuzzyWatcher() {
            @Override
            public void onEvent(FuzzyWatchEvent event) {
                throw new AssertionError("not to be called");
            }

            @Override
            public Executor executor() {
                return task -> {
                    throw new OutOfMemoryError("unable to create native thread");
                };
            }
        };
        List<String> told = new CopyOnWriteArrayList<>();
        assertThat(naming.fuzzyWatch("*", deaf)).isNotDone();
        assertThat(naming.fuzzyWatch("*", event -> told.add(event.service().name())))
                .isNotDone();
        Await.until("watched", () -> server.requests("NamingFuzzyWatchRequest").size() == 1);

        server.push(new Pushes("", "node", 1)
                .fuzzyWatchChange("1", "public@@DEFAULT_GROUP@@s", Pushes.ServiceChange.ADD_SERVICE));

        Await.until("told", () -> told.equals(List.of("s")));
        assertThat(server.streams()).isEqualTo(1);
    }

    @Test
    void aPatternWatchedAgainIsAskedForWhenItsEndIsAnswered() {
        AtomicInteger asked = new AtomicInteger();
        server.answer(request -> {
            if (isFor(request, "NamingFuzzyWatchRequest", "CANCEL_WATCH")) {
                Await.until("the later question", () -> asked.get() > 0);
                asked.set(server.requests("NamingFuzzyWatchRequest").size());
            } else if (isFor(request, "InstanceRequest", "later")) {
                asked.set(1);
            }
            return null;
        });
        FuzzyWatcher watcher = event -> {};
        var unused = naming.fuzzyWatch("*", watcher);
        Await.until("watched", () -> server.requests("NamingFuzzyWatchRequest").size() == 1);

        naming.cancelFuzzyWatch("*", watcher);
        // Until the first watch is answered, its end is not sent, and a new watch would replace it.
        Await.until("ended", () -> server.requests("NamingFuzzyWatchRequest").size() == 2);
        var again = naming.fuzzyWatch("*", watcher);
        naming.registerInstance("later", Instance.of("10.0.0.1", 80));

        Await.until(
                "watched again",
                () -> server.requests("NamingFuzzyWatchRequest").size() == 3);
        assertThat(asked).as("questions before the end was answered").hasValue(2);
        assertThat(StubServer.body(server.requests("NamingFuzzyWatchRequest").get(2)))
                .contains("\"watchType\":\"WATCH\"", "\"initializing\":true");
        assertThat(again).isNotDone();
    }

    @Test
    void aWatchFailsIfTheServerDoesNotSupportIt() {
        server.answer(request -> request.type().equals("NamingFuzzyWatchRequest") ? Answers.noHandler() : null);

        assertThat(naming.fuzzyWatch("*", event -> {}))
                .failsWithin(Duration.ofSeconds(5))
                .withThrowableThat()
                .withCauseInstanceOf(RegistryException.class);
    }
}
