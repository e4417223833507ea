package io.registry.server.cli.config;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import java.util.List;
import java.util.concurrent.CancellationException;

/** Writes the difference of two texts as {@code diff -u} does. */
final class UnifiedDiff {

    private static final int CONTEXT = 3;

    /** The search takes quadratic time in the changed lines. Beyond this many, the text is shown as replaced. */
    private static final int CHANGED_LINES_MAX = 5_000;

    private static final int COMPARISONS_MAX = CHANGED_LINES_MAX * CHANGED_LINES_MAX / 2;

    private UnifiedDiff() {}

    /** An empty text stands for an absent entry. */
    static String between(String name, String before, String after) {
        List<String> from = lines(before);
        List<String> to = lines(after);
        List<String> diff = UnifiedDiffUtils.generateUnifiedDiff(
                from.isEmpty() ? "/dev/null" : "a/" + name,
                to.isEmpty() ? "/dev/null" : "b/" + name,
                from,
                patch(from, to),
                CONTEXT);
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < diff.size(); i++) {
            String line = diff.get(i);
            if (i < 2 || line.startsWith("@@")) {
                // The library counts an empty text from line 1.
                text.append(line.replaceFirst(" ([-+])1,0 ", " $10,0 ")).append('\n');
            } else {
                text.append(line).append(line.endsWith("\n") ? "" : "\n\\ No newline at end of file\n");
            }
        }
        return text.toString();
    }

    /** Each keeps its line ending. */
    private static List<String> lines(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split("(?<=\n)"));
    }

    private static Patch<String> patch(List<String> from, List<String> to) {
        // Past the end of the shorter text, the search goes on without comparing.
        if (Math.abs(from.size() - to.size()) > CHANGED_LINES_MAX) {
            return replacement(from, to);
        }
        int[] comparisons = {0};
        try {
            return DiffUtils.diff(from, to, (one, other) -> {
                if (++comparisons[0] > COMPARISONS_MAX) {
                    throw new CancellationException();
                }
                return one.equals(other);
            });
        } catch (CancellationException e) {
            return replacement(from, to);
        }
    }

    private static Patch<String> replacement(List<String> from, List<String> to) {
        Patch<String> patch = new Patch<>();
        patch.addDelta(new ChangeDelta<>(new Chunk<>(0, from), new Chunk<>(0, to)));
        return patch;
    }
}
