package io.registry.server.auth;

import com.google.common.cache.CacheBuilder;
import java.util.List;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Stream;

/**
 * The latest calls that were really denied, in memory. Each caller has only a few lines, so a noisy one displaces nobody.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class RecentDenials {
    private static final int CALLERS_MAX = 200;
    private static final int LINES_PER_USER_MAX = 10;

    /** By user, or by address without a login. No user's name starts with a blank. */
    private final ConcurrentMap<String, List<DenialReport.Line>> byCaller = CacheBuilder.newBuilder()
            .maximumSize(CALLERS_MAX)
            .<String, List<DenialReport.Line>>build()
            .asMap();

    void add(DenialReport.Line line) {
        String caller = line.user().isEmpty() ? " " + line.address() : line.user();
        byCaller.merge(caller, List.of(line), (earlier, ignored) -> {
            long count = earlier.stream()
                    .filter(each -> isRepeated(each, line))
                    .mapToLong(DenialReport.Line::count)
                    .sum();
            return Stream.concat(Stream.of(line.plus(count)), earlier.stream().filter(each -> !isRepeated(each, line)))
                    .limit(LINES_PER_USER_MAX)
                    .toList();
        });
    }

    /** A caller without a login has one line for each reason, whatever it has asked for. */
    private static boolean isRepeated(DenialReport.Line earlier, DenialReport.Line line) {
        return earlier.why().equals(line.why())
                && (line.user().isEmpty()
                        || (earlier.action().equals(line.action())
                                && earlier.resource().equals(line.resource())));
    }

    List<DenialReport.Line> lines() {
        return byCaller.values().stream().flatMap(List::stream).toList();
    }
}
