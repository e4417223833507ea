package io.registry.server.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.service.Framework;
import io.registry.server.mirror.sync.MirrorStatus.Reason;
import io.registry.server.mirror.sync.MirrorStatus.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** What is sent to a side that replaces and rejects batches as a whole. */
@Tag("migration")
class ServiceExportTest {

    private static final ServiceKey ORDERS = new ServiceKey("public", "G", "orders");

    private final Map<Instance, Instance> substitutes = new HashMap<>();
    private final ServiceExport export = new ServiceExport(ORDERS, copy -> Optional.ofNullable(substitutes.get(copy)));
    private Predicate<List<Instance>> acceptable = batch -> true;
    private List<Instance> there = List.of();
    private long nowMillis;

    @Test
    void unchangedListIsNotSentAgain() {
        assertThat(send(instances(3))).isEqualTo(1);

        nowMillis += Duration.ofDays(1).toMillis();

        assertThat(send(instances(3))).isZero();
        assertThat(export.isDue(nowMillis)).isFalse();
    }

    @Test
    void badInstanceAmongManyIsFoundInFewWritesAndTriedAgainLater() {
        acceptable = batch -> batch.stream().noneMatch(each -> each.port() == 700);

        assertThat(send(instances(1_000))).isLessThan(40);

        assertThat(there).hasSize(999);
        assertThat(refusals())
                .extracting(Refusal::instance)
                .containsExactly(instance(700).key());
        assertThat(send(instances(1_000))).isZero();
        acceptable = batch -> true;
        nowMillis += ServiceExport.REJECTED_FOR.toMillis();
        assertThat(export.isDue(nowMillis)).isTrue();
        assertThat(send(instances(1_000))).isEqualTo(1);
        assertThat(there).hasSize(1_000);
    }

    @Test
    void rejectedCopiesAreReplacedByTheirSubstitutesUnlessThoseAreRejectedToo() {
        acceptable = batch -> batch.stream().allMatch(each -> each.metadata().isEmpty() && each.port() != 99);
        instances(100).forEach(each -> substitutes.put(each.with(1, true, Map.of("text", "long")), each));
        List<Instance> wanted = List.copyOf(substitutes.keySet());

        for (int round = 0; round < 2; round++) {
            send(wanted);

            assertThat(there).isEqualTo(instances(99));
            assertThat(refusals()).hasSize(100);
            assertThat(send(wanted)).isZero();
            nowMillis += ServiceExport.REJECTED_FOR.toMillis();
        }
    }

    @Test
    void limitOnTheBatchIsFilledWithoutTryingEveryFurtherInstance() {
        acceptable = batch -> batch.size() <= 100;

        assertThat(send(instances(1_000))).isLessThan(2 * ServiceExport.REJECTIONS_IN_A_ROW);

        assertThat(there).hasSize(100);
        assertThat(refusals()).hasSize(900);
    }

    @Test
    void manyInstancesWithLongMetadataDoNotHideOneWithShort() {
        acceptable = batch -> batch.stream().allMatch(each -> each.metadata().isEmpty());
        List<Instance> wanted = new ArrayList<>(instances(200));
        wanted.replaceAll(each -> each.port() == 150 ? each : each.with(1, true, Map.of("text", "long")));

        send(wanted);

        assertThat(there).containsExactly(instance(150));
    }

    @Test
    void batchStaysSmallEnoughToBePushed() {
        Map<String, String> metadata = Map.of("text", "x".repeat(8_000));

        send(instances(1_100).stream().map(each -> each.with(1, true, metadata)).toList());

        assertThat(there.size() * 8_000L).isBetween(7_000_000L, ServiceExport.BYTES_MAX);
        assertThat(refusals()).hasSize(1_100 - there.size()).allMatch(each -> each.reason() == Reason.LIMIT);
    }

    @Test
    void sizeCountsEscapesAndMultiByteCharacters() {
        for (String character : List.of("x", "\"", "\u0001", "订", "😀")) {
            Map<String, String> metadata = Map.of("text", character.repeat(500));
            export.want(List.of(instance(1).with(1, true, metadata)));

            assertThat(export.bytes()).isGreaterThan(JsonMapper.shared().writeValueAsBytes(metadata).length);
        }
    }

    @Test
    void fullServerStillGetsTheWithdrawals() {
        send(instances(2));
        export.want(List.of(instance(1), instance(5), instance(6)));
        assertThat(export.next(0)).isNotNull();

        export.failed(Reason.LIMIT, "full", 0);

        assertThat(export.next(0)).isNull();
        assertThat(export.next(1_000)).isEqualTo(new ServiceExport.Write(List.of(instance(1)), instance(1)));
    }

    @Test
    void withdrawalThatKeepsFailingAsksForANewConnection() {
        send(instances(1));
        export.want(List.of());

        for (; nowMillis < ServiceExport.STUCK_AFTER.toMillis(); nowMillis += 1_000) {
            assertThat(export.isStuck(nowMillis)).isFalse();
            if (export.next(nowMillis) != null) {
                export.failed(Reason.DENIED, "no permission", nowMillis);
            }
        }

        assertThat(export.isStuck(nowMillis)).isTrue();
    }

    @Test
    void duplicateAddressIsExportedOnlyDuringTheOverlap() {
        Overlap overlap = new Overlap();
        Map<InstanceKey, Set<Framework>> both = Map.of(instance(0).key(), Set.of(Framework.NACOS));
        long end = Overlap.ALLOWED.toMillis();

        assertThat(overlap.filter(instances(2), both, 0)).isEqualTo(instances(2));
        assertThat(overlap.isDue(end - 1)).isFalse();
        assertThat(overlap.isDue(end)).isTrue();
        assertThat(overlap.filter(instances(2), both, end)).containsExactly(instance(1));
        assertThat(overlap.isDue(end)).isFalse();
        assertThat(overlap.filter(instances(2), Map.of(), end)).isEqualTo(instances(2));
    }

    /** Lists change while writes are rejected, denied, or applied although they fail. */
    @Test
    @Tag("slow")
    void randomFaultsLoseNoValidInstance() {
        for (int seed = 0; seed < 300; seed++) {
            run(seed);
        }
    }

    private static void run(int seed) {
        Random random = new Random(seed);
        ServiceExport export = new ServiceExport(ORDERS, copy -> Optional.empty());
        Predicate<Instance> good = each -> each.weight() < 9;
        Map<Integer, Instance> wanted = new TreeMap<>();
        List<Instance> there = List.of();
        Set<Integer> arrived = new HashSet<>();
        for (int step = 0; step < 200; step++) {
            long now = step * 700L;
            boolean faults = step < 100;
            for (int changes = faults ? random.nextInt(4) : 0; changes > 0; changes--) {
                int port = random.nextInt(1 + seed % 20);
                Instance changed = instance(port).with(random.nextInt(10), true, Map.of());
                wanted.compute(port, (key, old) -> random.nextInt(3) == 0 ? null : changed);
                arrived.removeIf(each -> !wanted.containsKey(each) || !good.test(wanted.get(each)));
            }
            export.want(List.copyOf(wanted.values()));
            ServiceExport.Write write = export.next(now);
            int fault = faults ? random.nextInt(10) : -1;
            if (write == null) {
                continue;
            } else if (fault == 0) {
                export.failed(Reason.DENIED, "denied", now);
            } else if (!write.batch().stream().allMatch(good)) {
                export.rejected(Reason.INVALID, "weight", now);
            } else if (fault == 1) {
                there = write.batch();
                export.failed(Reason.FAILED, "applied all the same", now);
            } else {
                there = write.batch();
                export.accepted();
                there.stream()
                        .filter(each -> each.equals(wanted.get(each.port())))
                        .forEach(each -> arrived.add(each.port()));
            }
            assertThat(there.stream().map(Instance::port).toList().containsAll(arrived))
                    .as("seed %d, step %d", seed, step)
                    .isTrue();
        }
        assertThat(there)
                .as("seed %d", seed)
                .isEqualTo(wanted.values().stream().filter(good).toList());
        assertThat(export.next(200 * 700L)).as("seed %d", seed).isNull();
    }

    /** Returns the number of writes until there is nothing more to send. */
    private int send(List<Instance> wanted) {
        export.want(wanted);
        int writes = 0;
        for (var write = export.next(nowMillis); write != null; write = export.next(nowMillis)) {
            writes++;
            if (acceptable.test(write.batch())) {
                there = write.batch();
                export.accepted();
            } else {
                export.rejected(Reason.INVALID, "rejected", nowMillis);
            }
        }
        return writes;
    }

    private List<Refusal> refusals() {
        List<Refusal> all = new ArrayList<>();
        export.refusals(all::add);
        return all;
    }

    private static List<Instance> instances(int count) {
        return IntStream.range(0, count).mapToObj(ServiceExportTest::instance).toList();
    }

    private static Instance instance(int port) {
        return Instance.of("10.0.0.1", port);
    }
}
