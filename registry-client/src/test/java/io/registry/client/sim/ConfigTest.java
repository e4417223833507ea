package io.registry.client.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.ConfigService;
import io.registry.api.error.ErrorCode;
import io.registry.api.model.Config;
import io.registry.api.model.ConfigSnapshot;
import io.registry.client.SimulatedServices;
import io.registry.client.Transport;
import io.registry.proto.payload.ConfigRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Configuration with a server that lags, refuses or dies. */
class ConfigTest {

    private static final String GROUP = "DEFAULT_GROUP";

    private final SimFixture world = new SimFixture();
    private final List<SimConfigs.Change> log = world.registry.configLog();
    private final ConfigService config = world.process().buildConfig(world.options(Transport.GRPC));
    private final List<String> heard = new ArrayList<>();

    private void edit(String dataId, @Nullable String text) {
        log.add(new SimConfigs.Change(dataId, text));
        world.server.configs().catchUp(log.size());
    }

    private ConfigService startWithDisk(Path cache) {
        return startWithDisk(cache, "public");
    }

    private ConfigService startWithDisk(Path cache, String namespace) {
        return new SimulatedServices(() -> world.runtime().withRealDisk())
                .buildConfig(world.options(Transport.GRPC).namespace(namespace).cacheDirectory(cache));
    }

    private String read() {
        return config.getConfig("a").map(Config::text).orElse("absent");
    }

    private CompletableFuture<Void> subscribe(String dataId) {
        return config.subscribeAsync(
                        dataId, GROUP, now -> heard.add(now.map(Config::text).orElse("absent")))
                .toCompletableFuture();
    }

    @Test
    void aReadSeesTheOwnWriteBeforeTheServerShowsIt() {
        edit("a", "one");
        config.publishConfig("a", GROUP, "two", "text");
        assertThat(read()).isEqualTo("two");
        config.removeConfig("a", GROUP);
        assertThat(read()).isEqualTo("absent");

        edit("a", "three");
        world.time.pass(2_000);
        assertThat(read()).isEqualTo("three");
    }

    @Test
    void aReplacementKnowsOfTheOwnWriteBeforeTheServerShowsIt() {
        config.publishConfig("a", GROUP, "one", "text");
        Config read = config.getConfig("a").orElseThrow();
        assertThat(config.replaceConfig(read, "two")).isTrue();

        world.server.configs().catchUp(log.size());
        config.removeConfig("a", GROUP);
        assertThat(config.replaceConfig(read, "back")).isFalse();
    }

    @Test
    void aWriteThatACloseEndedIsNotSentLater() {
        SimulatedServices process = world.process();
        ConfigService staying = process.buildConfig(world.options(Transport.GRPC));
        ConfigService closing = process.buildConfig(world.options(Transport.GRPC));
        world.await(() -> staying.status().healthy());
        world.server.kill(0, false);
        world.await(() -> !staying.status().healthy());

        world.time.after(10, closing::close);
        SimFixture.assertFails(ErrorCode.ILLEGAL_STATE, () -> closing.publishConfig("a", GROUP, "one", "text"));
        world.server.start();
        world.await(() -> staying.status().healthy());
        world.time.pass(1_000);
        assertThat(log).isEmpty();
    }

    @Test
    void theCopiesFollowAChangeThatCameRightAfterTheOwnWrite(@TempDir Path cache) {
        edit("a", "one");
        ConfigService writer = startWithDisk(cache);
        writer.subscribe("a", now -> heard.add(now.orElseThrow().text()));
        writer.publishConfig("a", GROUP, "two", "text");
        edit("a", "three");
        world.await(() -> heard.contains("three"));
        world.time.pass(61_000);

        world.crash();
        assertThat(writer.getConfig("a").map(Config::text)).contains("three");
        assertThat(startWithDisk(cache).getConfig("a").map(Config::text)).contains("three");
    }

    @Test
    void afterAReconnectAListenerGetsNoTextThatTheOwnWriteStillHides() {
        config.publishConfig("a", GROUP, "own", "text");
        world.server.kill(0, false);
        world.await(() -> !config.status().healthy());
        edit("a", "later");
        world.server.start();
        world.await(() -> config.status().healthy());

        var unused = subscribe("a");
        world.await(() -> heard.contains("later"));

        assertThat(read()).isEqualTo("later");
    }

    @Test
    void absenceIsKeptOnDiskUntilTheEntryAppears(@TempDir Path cache) {
        assertThat(startWithDisk(cache).getConfig("a")).isEmpty();
        world.crash();
        edit("a", "one");

        ConfigService restarted = startWithDisk(cache);
        assertThat(restarted.getConfig("a")).isEmpty();
        SimFixture.assertFails(ErrorCode.UNREACHABLE, () -> restarted.getConfig("b"));
        var unused = restarted.subscribeAsync(
                "a", GROUP, now -> heard.add(now.map(Config::text).orElse("absent")));
        world.await(() -> heard.size() == 1);
        world.server.start();
        world.await(() -> heard.size() == 2);
        assertThat(heard).containsExactly("absent", "one");

        world.crash();
        assertThat(startWithDisk(cache).getConfig("a").map(Config::text)).contains("one");
    }

    @Test
    void anOwnWriteReplacesTheAbsenceOnDisk(@TempDir Path cache) {
        ConfigService writer = startWithDisk(cache);
        assertThat(writer.getConfig("a")).isEmpty();
        writer.publishConfig("a", GROUP, "one", "text");
        world.time.pass(100);
        world.crash();

        assertThat(startWithDisk(cache).getConfig("a").map(Config::text)).contains("one");
    }

    @Test
    void theRecordsOfAbsenceAreBounded(@TempDir Path cache) throws IOException {
        ConfigService reader = startWithDisk(cache);
        IntStream.rangeClosed(0, 2_000).forEach(i -> reader.getConfig("e" + i));
        world.time.pass(100);

        try (Stream<Path> files = Files.walk(cache.resolve("public").resolve("config"))) {
            assertThat(files.filter(Files::isRegularFile).count()).isEqualTo(1_001);
        }
    }

    @Test
    void theLastGoodTextOutlivesChangesButNotADeletion(@TempDir Path cache) {
        edit("a", "one");
        ConfigService first = startWithDisk(cache);
        Config one = first.getConfig("a").orElseThrow();
        SimFixture.assertFails(ErrorCode.NOT_FOUND, () -> first.getLastGood("a", GROUP));
        SimFixture.assertFails(
                ErrorCode.INVALID_PARAMETER,
                () -> first.markGood(new Config("a", GROUP, "other", "text", one.md5(), false)));
        first.markGood(one);
        edit("a", "two");
        assertThat(first.getConfig("a").map(Config::text)).contains("two");

        assertThat(startWithDisk(cache).getLastGood("a", GROUP))
                .contains(new Config("a", GROUP, "one", "text", one.md5(), true));

        edit("a", null);
        assertThat(first.getConfig("a")).isEmpty();
        first.markGood(one);
        assertThat(startWithDisk(cache).getLastGood("a", GROUP)).isEmpty();
    }

    @Test
    void aCopyThatCouldNotBeWrittenIsWrittenLater(@TempDir Path cache) throws IOException {
        Path obstacle = Files.createFile(cache.resolve("public"));
        edit("a", "one");
        startWithDisk(cache).subscribe("a", now -> {});
        Files.delete(obstacle);
        world.time.pass(61_000);

        world.crash();
        assertThat(startWithDisk(cache).getConfig("a").map(Config::text)).contains("one");
    }

    @Test
    void aProcessThatEndsBetweenTheCopiesOfASetLeavesAllOfIt(@TempDir Path cache) throws IOException {
        edit("a", "one");
        edit("b", "one");
        ConfigService first = startWithDisk(cache);
        List.of("a", "b")
                .forEach(dataId -> first.subscribe(
                        dataId, now -> heard.add(now.orElseThrow().text())));
        Path copy = files(cache).get(0);
        byte[] old = Files.readAllBytes(copy);
        FileTime written = Files.getLastModifiedTime(copy);
        // No file can replace a directory that has one.
        Files.delete(copy);
        Path obstacle = Files.createDirectories(copy.resolve("obstacle"));

        log.add(new SimConfigs.Change("a", "two"));
        edit("b", "two");
        world.await(() -> heard.size() == 4);
        first.close();
        Files.delete(obstacle);
        Files.delete(copy);
        Files.setLastModifiedTime(Files.write(copy, old), written);
        world.crash();

        ConfigService restarted = startWithDisk(cache);
        assertThat(Stream.of("a", "b")
                        .map(dataId -> restarted.getConfig(dataId).orElseThrow().text()))
                .containsExactly("two", "two");
        assertThat(files(cache)).hasSize(2);
    }

    private static List<Path> files(Path cache) throws IOException {
        try (Stream<Path> files = Files.walk(cache)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    @Test
    void aRefusedReadErasesNoCopy(@TempDir Path cache) {
        edit("a", "one");
        ConfigService first = startWithDisk(cache);
        first.markGood(first.getConfig("a").orElseThrow());
        first.close();
        edit("a", null);
        world.server.configs().onRequest = request -> !(request instanceof ConfigRequest.Query);

        for (int start = 0; start < 2; start++) {
            try (ConfigService restarted = startWithDisk(cache)) {
                assertThat(restarted.getConfig("a").map(Config::text)).contains("one");
                var unused = restarted.subscribeAsync(
                        "a", GROUP, now -> heard.add(now.orElseThrow().text()));
                world.time.pass(61_000);
                assertThat(restarted.getLastGood("a", GROUP)).isPresent();
                assertThatThrownBy(() -> restarted.getConfig("b")).hasMessageEndingWith("no disk copy: simulated");
            }
        }
        assertThat(heard).containsExactly("one", "one");
    }

    @Test
    void snapshotsAreWholeAndBoundedAndBelongToOneApplication(@TempDir Path cache) throws IOException {
        edit("a", "ü");
        Config read = config.getConfig("a").orElseThrow();
        ConfigService orders = startWithDisk(cache);
        Path obstacle = Files.createFile(cache.resolve("public"));
        orders.saveSnapshot(new ConfigSnapshot(Map.of("G/a", Optional.empty(), "G/b", Optional.empty())));
        orders.saveSnapshot(new ConfigSnapshot(Map.of("G/a", Optional.of(read), "G/b", Optional.empty())));
        Files.delete(obstacle);
        world.time.pass(61_000);

        Config copy = new Config("a", "G", "ü", "text", read.md5(), true);
        assertThat(startWithDisk(cache).loadSnapshots())
                .containsExactly(new ConfigSnapshot(Map.of("G/a", Optional.of(copy), "G/b", Optional.empty())));
        ConfigService stock = new SimulatedServices(() -> world.runtime().withRealDisk())
                .buildConfig(world.options(Transport.GRPC).appName("stock").cacheDirectory(cache));
        assertThat(stock.loadSnapshots()).isEmpty();

        Path file = files(cache).get(0);
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 1));
        assertThat(orders.loadSnapshots()).isEmpty();

        IntStream.range(0, 20)
                .forEach(i -> orders.saveSnapshot(new ConfigSnapshot(Map.of("G/e" + i, Optional.empty()))));
        assertThat(files(cache)).hasSize(16);
    }

    @Test
    void namespacesThatShareADirectoryDoNotShareCopies(@TempDir Path cache) throws IOException {
        edit("a", "one");
        assertThat(startWithDisk(cache, "dev").getConfig("a")).isPresent();
        // On a file system that ignores case, both names are one directory.
        Files.move(cache.resolve("dev"), cache.resolve("DEV"));

        world.crash();
        SimFixture.assertFails(
                ErrorCode.UNREACHABLE, () -> startWithDisk(cache, "DEV").getConfig("a"));
    }

    @Test
    void aWriteThatTimedOutIsNotSentLater() {
        edit("a", "one");
        assertThat(read()).isEqualTo("one");
        world.crash();

        SimFixture.assertFails(ErrorCode.UNREACHABLE, () -> config.publishConfig("a", GROUP, "two", "text"));
        long before = world.time.nowMillis();
        assertThat(read()).isEqualTo("one");
        assertThat(world.time.nowMillis()).isEqualTo(before);

        world.server.start();
        world.await(() -> config.status().healthy());
        world.time.pass(10_000);
        assertThat(log).hasSize(1);
    }

    @Test
    void aDeletionDuringAnOutageAppliesAfterProbation() {
        edit("a", "one");
        world.await(subscribe("a")::isDone);
        world.crash();
        edit("a", null);
        world.server.start();

        world.await(() -> config.status().healthy());
        assertThat(read()).isEqualTo("one");
        world.await(() -> heard.size() == 2);
        assertThat(heard).containsExactly("one", "absent");
    }

    @Test
    void aRejectionIsNotHiddenByACopy() {
        edit("a", "one");
        world.await(subscribe("a")::isDone);
        world.access.grant(false);

        SimFixture.assertFails(ErrorCode.FORBIDDEN, this::read);
        SimFixture.assertFails(ErrorCode.FORBIDDEN, () -> config.subscribe("b", now -> {}));
        assertThat(config.status().subscriptions()).isEqualTo(1);
        assertThat(config.status().refused()).containsOnlyKeys("configuration DEFAULT_GROUP/a");

        world.access.grant(true);
        world.await(() -> config.status().healthy());
    }

    @Test
    void aRejectedSubscriptionIsNotBlamedOnTheOthersWhileTheConnectionIsDown() {
        edit("a", "one");
        world.await(CompletableFuture.allOf(subscribe("a"), subscribe("b"))::isDone);
        world.access.grant(false);
        edit("a", "two");
        world.time.pass(100);

        world.crash();

        world.await(() -> config.status().subscribed() == 0);
        assertThat(config.status().refused()).containsOnlyKeys("configuration DEFAULT_GROUP/a");
    }

    @Test
    void manySubscriptionsReturnInBatches() {
        var all = IntStream.range(0, 2_500).mapToObj(i -> subscribe("e" + i)).toArray(CompletableFuture<?>[]::new);
        world.await(CompletableFuture.allOf(all)::isDone);
        assertThat(config.status().subscribed()).isEqualTo(2_500);
        world.crash();
        int before = world.server.configs().listenRequests();
        world.server.start();

        world.await(() -> config.status().healthy());
        assertThat(world.server.configs().listenRequests() - before).isEqualTo(3);
        edit("e2499", "last");
        world.await(() -> heard.contains("last"));
    }

    @Test
    void aTextOfSeveralMegabytesArrives() {
        String text = "ü".repeat(3_000_000);
        config.publishConfig("a", GROUP, text, "text");
        world.server.configs().catchUp(log.size());

        var unused = subscribe("a");
        world.await(() -> heard.contains(text));
        SimFixture.assertFails(ErrorCode.OVER_LIMIT, () -> config.publishConfig("a", GROUP, text + text, "text"));
    }
}
