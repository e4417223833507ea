package io.registry.client.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.ConfigService;
import io.registry.client.SimulatedServices;
import io.registry.client.Transport;
import io.registry.proto.payload.ConfigRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listeners get all of a change set or none of it. */
class ChangeSetTest {

    private final SimFixture world = new SimFixture();
    private final SimConfigs server = world.server.configs();
    private final List<SimConfigs.Change> log = world.registry.configLog();
    private final SimJointListener both = new SimJointListener();

    @TempDir
    Path cache;

    @BeforeEach
    void follow() {
        commit("0", "a", "b");
        follow(both);
    }

    private void follow(SimJointListener listener) {
        ConfigService config = start();
        Stream.of("a", "b").forEach(dataId -> {
            var unused = listener.subscribe(config, dataId);
        });
        world.await(() -> listener.last().size() == 2);
        world.time.pass(10_000);
        listener.steps.removeIf(texts -> texts.size() < 2);
    }

    private ConfigService start() {
        return new SimulatedServices(() -> world.runtime().withRealDisk())
                .buildConfig(world.options(Transport.GRPC).cacheDirectory(cache));
    }

    private void commit(String text, String... dataIds) {
        Stream.of(dataIds).forEach(dataId -> log.add(new SimConfigs.Change(dataId, text)));
        server.catchUp(log.size());
    }

    private static Predicate<ConfigRequest> reads(String dataId) {
        return request -> request instanceof ConfigRequest.Query query
                && query.entry().dataId().equals(dataId);
    }

    private void awaitSteps(SimJointListener listener, String... texts) {
        List<List<String>> due =
                Stream.of(texts).map(text -> List.of(text, text)).toList();
        world.await(() -> listener.last().equals(due.get(due.size() - 1)));
        assertThat(listener.steps).isEqualTo(due);
    }

    @Test
    void aSingleChangeCostsNoFurtherRequestAndNamesNoOtherEntry() {
        List<ConfigRequest> requests = new ArrayList<>();
        server.onRequest = requests::add;

        commit("1", "a");
        world.time.pass(10_000);

        assertThat(both.last()).containsExactly("1", "0");
        // The comparison, the read, the new MD5, and the listener's outcome.
        assertThat(requests).hasSize(4).noneMatch(request -> request.toString().contains("dataId=b"));
    }

    @Test
    void aSecondSetBetweenTwoReadsIsNotSeenInPart() {
        server.onRequest = request -> {
            if (reads("b").test(request) && log.size() == 4) {
                commit("2", "a", "b");
            }
            return true;
        };

        commit("1", "a", "b");

        awaitSteps(both, "0", "2");
    }

    @Test
    void aReadThatFailsHoldsBackTheSetAndTheDiskCopies() {
        server.onRequest = reads("b").negate();
        commit("1", "a", "b");
        world.time.pass(10_000);
        world.crash();

        SimJointListener restarted = new SimJointListener();
        follow(restarted);
        server.onRequest = request -> true;
        world.server.start();

        awaitSteps(both, "0", "1");
        awaitSteps(restarted, "0", "1");
    }

    @Test
    void anEntryThatCannotBeReadHoldsBackTheOthersOnlyOnce() {
        server.onRequest = reads("b").negate();
        commit("1", "a", "b");
        world.await(() -> both.last().equals(List.of("1", "0")));

        commit("2", "a");
        world.time.pass(500);

        assertThat(both.last()).containsExactly("2", "0");
    }

    @Test
    void aMemberThatLagsConfirmsNothing() {
        server.onRequest = reads("b").negate();
        commit("1", "a", "b");
        world.time.pass(1_000);
        world.crash();
        server.undecided = true;
        world.server.start();
        world.time.pass(60_000);

        server.onRequest = request -> true;
        server.undecided = false;

        awaitSteps(both, "0", "1");
    }

    @Test
    void aSteadyWriterStarvesNobodyAndSplitsNoSetOfOtherEntries() {
        ConfigService config = start();
        SimJointListener all = new SimJointListener();
        Stream.of("a", "b", "c", "d").forEach(dataId -> {
            var unused = all.subscribe(config, dataId);
        });
        world.await(() -> all.last().size() == 4);
        all.steps.clear();
        server.onRequest = request -> {
            commit("v" + log.size(), "c", "d");
            return true;
        };

        for (int set = 1; set <= 30; set++) {
            String text = Integer.toString(set);
            world.time.pass(set);
            commit(text, "a", "b");
            world.await(() -> all.last().contains(text));
        }

        assertThat(all.steps).allMatch(texts -> texts.get(0).equals(texts.get(1)));
    }
}
