package io.registry.server.diagnostics;

import io.registry.server.core.config.LostEntries;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reports the first lost entries, and counts the others. On the loop. */
public record LostEntryProblems(LostEntries entries) implements ProblemSource {

    @Override
    public void collect(Consumer<Problem> found) {
        List<Problem> first = entries.list()
                .limit(ProblemWatch.OF_A_KIND_MAX)
                .map(LostEntryProblems::problem)
                .sorted(ProblemWatch.WORST_FIRST)
                .toList();
        int more = entries.count() - first.size();
        for (int i = 0; i < first.size(); i++) {
            boolean isLastPlace = i == ProblemWatch.OF_A_KIND_MAX - 1;
            found.accept(isLastPlace && more > 0 ? first.get(i).omitting(more) : first.get(i));
        }
    }

    private static Problem problem(LostEntries.Lost lost) {
        return (lost.absent() ? Reason.CONFIG_LOST : Reason.CONFIG_EDIT_LOST)
                .warning(
                        lost.key().toString(),
                        Map.of(
                                "namespaceId", lost.key().namespace(),
                                "groupName", lost.key().group(),
                                "dataId", lost.key().dataId()))
                .since(lost.sinceMillis());
    }
}
