package io.registry.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceInfo;
import io.registry.api.model.ServiceKey;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.runtime.ClientThreads;
import io.registry.client.server.ListSource;
import io.registry.client.server.ServerAddress;
import io.registry.client.sim.SimRuntime;
import io.registry.client.stub.Await;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.SimLoop;
import io.registry.distro.sim.engine.SimProcess;
import io.registry.proto.payload.HostList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When cache files are written and when they expire. */
class DiskCacheTest {

    private static final Duration TOO_OLD = DiskCache.KEPT.plusDays(1);

    private final ClientRuntime runtime = new ClientThreads();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @AfterEach
    void end() {
        runtime.close();
    }

    private DiskCache cache(String server) {
        return new DiskCache(runtime, directory, "", List.of(ServerAddress.parse(server)));
    }

    private void onLoop(Runnable task) {
        runtime.loop()
                .call(() -> {
                    task.run();
                    return CompletableFuture.completedFuture(null);
                })
                .join();
    }

    private ServiceView view(String service, boolean fromServer) {
        return new ServiceView(
                new ServiceInfo(new ServiceKey("public", "G", service), List.of(Instance.of("10.0.0.1", 80)), 1, false),
                HostList.EMPTY,
                fromServer ? new ListSource(runtime.loop(), TOO_OLD) : null,
                null);
    }

    /** Has a cache write a service, long ago. */
    private Path written(DiskCache cache, String service) {
        onLoop(() -> {
            cache.save(view(service, true));
            cache.flush();
        });
        Path file = find(service);
        age(file);
        return file;
    }

    private Path find(String service) {
        Path[] found = new Path[1];
        Await.until("the file of " + service, () -> {
            try (var all = Files.walk(directory)) {
                found[0] = all.filter(each -> each.endsWith("G%40%40" + service))
                        .findFirst()
                        .orElse(null);
                return found[0] != null;
            } catch (IOException | UncheckedIOException e) {
                return false;
            }
        });
        return found[0];
    }

    private static void age(Path file) {
        try {
            Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(TOO_OLD)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void confirmingDoesNotStartASecondWriteTimer() {
        SimLoop time = new SimLoop();
        SimRuntime simulated =
                new SimRuntime(time, new SimProcess(time), new Chance(1), loop -> ServiceCacheTest.NOWHERE);
        DiskCache cache = new DiskCache(simulated, directory, "", List.of(ServerAddress.parse("127.0.0.1:8848")));
        ServiceView busy = view("busy", true);

        cache.save(busy);
        cache.confirm(List.of(busy));
        cache.save(busy);

        assertThat(simulated.due()).isEqualTo(1);
    }

    @Test
    void aStartLoadsOnlyTheListsOfTheLastHours() throws IOException {
        DiskCache cache = new DiskCache(runtime, directory, "", List.of(ServerAddress.parse("127.0.0.1:8848")));
        Files.setLastModifiedTime(
                written(cache, "recent"), FileTime.from(Instant.now().minus(Duration.ofHours(11))));
        Files.setLastModifiedTime(
                written(cache, "old"), FileTime.from(Instant.now().minus(Duration.ofHours(13))));

        assertThat(cache.load()).extracting(list -> list.name()).containsExactly("recent");
    }

    @Test
    void anUnfollowedServiceExpires() throws IOException {
        DiskCache cache = cache("127.0.0.1:8848");
        Path followed = written(cache, "followed");
        Path left = written(cache, "left");
        Path restored = written(cache, "restored");
        Path elsewhere = written(cache("127.0.0.1:8849"), "elsewhere");
        Path failover = Files.createDirectories(directory.resolve("failover")).resolve("G%40%40followed");
        Files.copy(left, failover);
        age(failover);

        onLoop(() -> cache.confirm(List.of(view("followed", true), view("restored", false))));

        Await.until(
                "old files have gone",
                () -> Stream.of(left, restored, elsewhere).noneMatch(Files::exists));
        assertThat(List.of(followed, failover)).allMatch(Files::exists);
        assertThat(Files.getLastModifiedTime(followed).toInstant())
                .isAfter(Instant.now().minus(Duration.ofMinutes(5)));
    }
}
