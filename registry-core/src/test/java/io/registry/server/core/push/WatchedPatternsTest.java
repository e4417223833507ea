package io.registry.server.core.push;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchedPatternsTest {

    private static final int MATCHES_MAX = 3;

    private final CoreFixture core = new CoreFixture();
    private final WatchedPatterns<ServiceKey, String> patterns =
            new WatchedPatterns<>(new FuzzyServices(core.services), MATCHES_MAX);

    private static FuzzyPattern pattern(String groupAndName) {
        return FuzzyPattern.parse("public>>" + groupAndName);
    }

    private void publish(String name) {
        core.operators
                .connections()
                .register(CoreFixture.CALLER, core.connect(name).client, service(name), instance("10.0.0.1", 80))
                .toCompletableFuture()
                .join();
    }

    private static ServiceKey[] services(String... names) {
        return List.of(names).stream().map(CoreFixture::service).toArray(ServiceKey[]::new);
    }

    @Test
    void aServiceIsComparedWithThePatternsThatBeginAsItDoesHoweverManyAreWatched() {
        for (int i = 0; i < 10_000; i++) {
            patterns.add(pattern("DEFAULT_GROUP>>team" + i + "-*"), "watch " + i);
        }
        patterns.add(pattern("DEFAULT_GROUP>>*"), "all");
        patterns.add(pattern("*>>*-orders"), "orders");

        assertThat(patterns.changed(service("team7-orders"), true))
                .containsExactlyInAnyOrder("watch 7", "all", "orders");
        assertThat(patterns.alike(service("team7-orders")).size()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEFAULT_GROUP>>a-one",
                "DEFAULT_GROUP>>a-*",
                "DEFAULT_GROUP>>*one",
                "DEFAULT_GROUP>>*-o*",
                "DEFAULT*>>a-one",
                "*>>*"
            })
    void patternMatchesWithWildcardsInAnyPosition(String pattern) {
        publish("a-one");
        publish("b");
        patterns.add(pattern(pattern), "watch");

        assertThat(patterns.matching(pattern(pattern))).contains(service("a-one"));
        assertThat(patterns.changed(service("a-one"), false)).containsExactly("watch");
        patterns.remove(pattern(pattern), "watch");
        assertThat(patterns.changed(service("a-one"), true)).isEmpty();
    }

    @Test
    void watchersShareOneIncrementallyUpdatedMatchSet() {
        FuzzyPattern all = pattern("DEFAULT_GROUP>>*");
        publish("a");
        patterns.add(all, "first");
        Set<ServiceKey> matching = patterns.matching(all);
        patterns.add(all, "second");

        patterns.changed(service("b"), true);
        patterns.changed(service("a"), false);

        assertThat(patterns.matching(all)).isSameAs(matching).containsExactly(services("b"));
    }

    @Test
    void matchBeyondTheLimitReplacesARemovedOne() {
        FuzzyPattern all = pattern("DEFAULT_GROUP>>*");
        List.of("a", "b", "c", "d", "e").forEach(this::publish);
        patterns.add(all, "watch");
        assertThat(patterns.matching(all)).containsExactly(services("a", "b", "c", "d"));

        core.operators
                .connections()
                .deregister(CoreFixture.CALLER, core.connect("a").client, service("a"))
                .toCompletableFuture()
                .join();
        patterns.changed(service("a"), false);

        assertThat(patterns.matching(all)).containsExactly(services("b", "c", "d", "e"));
    }
}
