package io.registry.server.cli.config;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Entry;
import io.registry.server.syntax.Masks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Writes the difference of two texts as {@code diff -u} does. */
final class UnifiedDiff {

    private static final int CONTEXT = 3;

    /** The search takes quadratic time in the changed lines. Beyond this many, the text is shown as replaced. */
    private static final int CHANGED_LINES_MAX = 5_000;

    private static final int COMPARISONS_MAX = CHANGED_LINES_MAX * CHANGED_LINES_MAX / 2;

    private static final int SPREAD_CHARS_MAX = 256 << 10;

    /** A mapper takes a tenth of a second to build, and few contents need it. */
    private static final class OneLine {
        static final JsonMapper JSON = JsonMapper.builder()
                .enable(
                        DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS,
                        DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
                .build();
    }

    private UnifiedDiff() {}

    /**
     * An empty text stands for an absent entry. The texts are compared before they are masked, so a changed secret shows
     * as a changed line.
     */
    static String between(ConfigKey key, String before, String after, Masks masks) {
        // In JSON of one line, masks would leave no sign of which key has changed.
        boolean spread = masks == Masks.LOG && !spread(before).equals(spread(after));
        return spread ? diff(key, spread(before), spread(after), masks) : diff(key, before, after, masks);
    }

    private static String spread(String text) {
        try {
            return text.length() <= SPREAD_CHARS_MAX
                            && (text.startsWith("{") || text.startsWith("["))
                            && text.lines().count() == 1
                    ? OneLine.JSON.readTree(text).toPrettyString() + "\n"
                    : text;
        } catch (JacksonException e) {
            return text;
        }
    }

    private static String diff(ConfigKey key, String before, String after, Masks masks) {
        String name = Entry.name(key);
        List<String> plain = lines(before);
        List<String> from = lines(masks.content(key.dataId(), before));
        List<String> to = lines(masks.content(key.dataId(), after));
        Patch<String> shown = new Patch<>();
        int row = 0;
        int shift = 0;
        for (AbstractDelta<String> delta : patch(plain, lines(after)).getDeltas()) {
            Chunk<String> source = delta.getSource();
            hideInBoth(plain, from, to, row, source.getPosition(), shift);
            shown.addDelta(new ChangeDelta<>(within(from, source), within(to, delta.getTarget())));
            row = source.getPosition() + source.size();
            shift += delta.getTarget().size() - source.size();
        }
        hideInBoth(plain, from, to, row, from.size(), shift);
        List<String> diff = UnifiedDiffUtils.generateUnifiedDiff(
                from.isEmpty() ? "/dev/null" : "a/" + name,
                to.isEmpty() ? "/dev/null" : "b/" + name,
                from,
                shown,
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

    /** An unchanged line may be a secret only in the new text, as below a renamed key. */
    private static void hideInBoth(
            List<String> plain, List<String> from, List<String> to, int start, int end, int shift) {
        for (int row = start; row < end; row++) {
            if (from.get(row).equals(plain.get(row))) {
                from.set(row, to.get(row + shift));
            }
        }
    }

    private static Chunk<String> within(List<String> lines, Chunk<String> chunk) {
        return new Chunk<>(chunk.getPosition(), lines.subList(chunk.getPosition(), chunk.getPosition() + chunk.size()));
    }

    /** Each keeps its line ending. */
    private static List<String> lines(String text) {
        List<String> lines = new ArrayList<>();
        for (int start = 0, end; start < text.length(); start = end) {
            int feed = text.indexOf('\n', start);
            end = feed < 0 ? text.length() : feed + 1;
            lines.add(text.substring(start, end));
        }
        return lines;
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
