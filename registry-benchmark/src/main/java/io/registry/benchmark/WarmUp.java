package io.registry.benchmark;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Tells from the rounds so far which calls of a server are still getting cheaper. */
final class WarmUp {

    private static final int RECENT_ROUNDS = 3;
    private static final double FALL_MAX = 0.05;

    /** The cost also stands still while the code waits for a busy compiler. */
    private static final double COMPILING_MAX = 0.2;

    private record Round(double seconds, double compilerSeconds) {}

    private final Map<String, List<Round>> calls = new LinkedHashMap<>();

    void add(String call, double seconds, double compilerSeconds) {
        calls.computeIfAbsent(call, unused -> new ArrayList<>()).add(new Round(seconds, compilerSeconds));
    }

    List<String> unsettled() {
        return calls.entrySet().stream()
                .filter(call -> !hasSettled(call.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean hasSettled(List<Round> rounds) {
        int earlier = rounds.size() - RECENT_ROUNDS;
        if (earlier < 1) {
            return false;
        }
        List<Round> recent = rounds.subList(earlier, rounds.size());
        long compiling = recent.stream()
                .filter(round -> round.compilerSeconds() > COMPILING_MAX * round.seconds())
                .count();
        return compiling <= RECENT_ROUNDS / 2
                && cheapest(recent) >= (1 - FALL_MAX) * cheapest(rounds.subList(0, earlier));
    }

    /** Noise mostly adds to a cost, so the cheapest round shows the trend best. */
    private static double cheapest(List<Round> rounds) {
        return rounds.stream().mapToDouble(Round::seconds).min().orElseThrow();
    }
}
