package io.registry.server.mirror.report;

import io.registry.server.codec.UntrustedText;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Counts remarks, and keeps only the first names for each.
 *
 * <p><b>Threading</b>: one thread fills it before others read it.
 */
final class Remarks {

    private static final int EXAMPLES_MAX = 10;
    private static final int EXAMPLE_LENGTH_MAX = 600;

    private record Tally(int count, List<String> examples) {
        Tally plus(Tally more) {
            return new Tally(
                    count + more.count,
                    Stream.concat(examples.stream(), more.examples.stream())
                            .limit(EXAMPLES_MAX)
                            .toList());
        }
    }

    private final Map<Remark, Tally> tallies = new EnumMap<>(Remark.class);

    /** Returns what holds for every comparison. */
    static Remarks standing() {
        return new Remarks().add(Remark.PUBLISHERS).add(Remark.OTHER_DATA);
    }

    Remarks add(Remark remark, String... examples) {
        List<String> shown = Stream.of(examples)
                .map(each -> UntrustedText.sanitize(each, EXAMPLE_LENGTH_MAX))
                .toList();
        tallies.merge(remark, new Tally(1, shown), Tally::plus);
        return this;
    }

    void addAll(Remarks more) {
        more.tallies.forEach((remark, tally) -> tallies.merge(remark, tally, Tally::plus));
    }

    boolean isEmpty() {
        return tallies.isEmpty();
    }

    /** Returns the verdict by these remarks alone. */
    Verdict onMove() {
        return verdict(remark -> remark.onMove);
    }

    Verdict onSwitchOff() {
        return verdict(remark -> remark.onSwitchOff);
    }

    private Verdict verdict(Function<Remark, Remark.Effect> effectOf) {
        Function<Remark.Effect, List<Verdict.Obstacle>> with = effect -> tallies.entrySet().stream()
                .filter(each -> effectOf.apply(each.getKey()) == effect)
                .map(each -> Verdict.Obstacle.of(
                        each.getKey().toString(), each.getValue().count, each.getKey().text, each.getValue().examples))
                .toList();
        List<Verdict.Obstacle> reasons = with.apply(Remark.Effect.BLOCKS);
        return new Verdict(
                reasons.isEmpty(), reasons, with.apply(Remark.Effect.WARNS), with.apply(Remark.Effect.NOT_COMPARED));
    }
}
