package io.registry.server.api.config.search;

import com.google.common.collect.Iterators;
import io.registry.api.text.SavedText;
import io.registry.server.api.config.entries.EntryFilter;
import io.registry.server.api.config.entries.EntryScan;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Glob;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Encryption;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.syntax.Masks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the lines of entries and gray releases that mention a text. */
public final class TextSearch {

    private static final int SOUGHT_MAX = 200;

    /** Of a longer line, the part with the text is shown. */
    static final int LINE_CHARS_MAX = 2 * SOUGHT_MAX;

    /** What one call searches, what it masks, and what it returns. */
    private static final double SEARCHED_CHARS_MAX = 32 << 20;

    private static final double MASKED_CHARS_MAX = 4 << 20;
    private static final double LINES_MAX = 5_000;

    private static final Param.Given<String> SOUGHT = Param.text(
                    "text", "What a line must contain, in any case; * matches any text.")
            .untrimmed()
            .large()
            .map(TextSearch::checked)
            .required();

    record Line(int number, String text) {}

    /**
     * A text with matches, or one that could not be searched.
     *
     * @param omitted the number of further lines that match
     * @param encrypted true if the server cannot decrypt it; otherwise left out
     */
    record Mention(
            String namespaceId,
            String groupName,
            String dataId,
            @Nullable String grayName,
            List<Line> lines,
            int omitted,
            @Nullable Boolean encrypted) {}

    private final ConfigOperator configuration;
    private final AccessPolicy policy;

    public TextSearch(ConfigOperator configuration, AccessPolicy policy) {
        this.configuration = configuration;
        this.policy = policy;
    }

    /** The error does not repeat it, since people search for passwords. */
    private static String checked(String text) {
        if (text.length() > SOUGHT_MAX || text.contains("\n") || text.contains("\r")) {
            throw Fault.TOO_LONG.refusal(
                    "text", "***", "one line of at most " + SOUGHT_MAX + " characters", "search", SOUGHT_MAX);
        }
        return text;
    }

    public Operation operation() {
        return Operation.of(
                        "Finds the lines that mention a text, also in gray releases. Returns them in parts.",
                        this::search)
                .params(SOUGHT, EntryFilter.PARAMS, EntryScan.SHOW_SECRETS, EntryScan.CURSOR)
                .returns(EntryScan.class, Mention.class);
    }

    private Response search(HttpCall call) {
        EntryFilter filter = call.params().get(EntryFilter.PARAMS);
        Predicate<String> sought = Glob.containing(call.params().get(SOUGHT));
        boolean showSecrets = call.params().get(EntryScan.SHOW_SECRETS);
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        List<Iterator<ConfigKey>> keys = Stream.of(
                        configuration.all(), configuration.gray().withoutBase())
                .map(entries -> filter.matches(EntryScan.rest(call, entries), readable)
                        .map(Map.Entry::getKey)
                        .iterator())
                .toList();
        return RecordJson.success(EntryScan.<Mention>of(
                Iterators.mergeSorted(keys, Comparator.naturalOrder()), (key, rows) -> {
                    ConfigTexts texts = configuration.texts(key);
                    double work = texts.plain() == null ? 0 : look(key, null, texts.plain(), sought, showSecrets, rows);
                    for (GrayRelease release : texts.gray().all()) {
                        work += look(key, release.name(), release.entry(), sought, showSecrets, rows);
                    }
                    return work;
                }));
    }

    private double look(
            ConfigKey key,
            @Nullable String release,
            ConfigEntry entry,
            Predicate<String> sought,
            boolean showSecrets,
            List<Mention> rows) {
        String text = configuration.encryption().readable(key, entry);
        if (text == null) {
            rows.add(new Mention(key.namespace(), key.group(), key.dataId(), release, List.of(), 0, true));
            return 1 / LINES_MAX;
        }
        if (!sought.test(text)) {
            return text.length() / SEARCHED_CHARS_MAX;
        }
        boolean hidden = !showSecrets && Encryption.isSecret(key, entry);
        Iterator<String> shown = SavedText.stripBom(
                        showSecrets || hidden ? text : Masks.SCREEN.content(key.dataId(), text))
                .lines()
                .iterator();
        List<Line> lines = new ArrayList<>();
        int number = 0;
        int matches = 0;
        for (Iterator<String> real = text.lines().iterator(); real.hasNext(); ) {
            String line = shown.hasNext() ? shown.next() : "";
            number++;
            if (sought.test(real.next()) && matches++ < EntryScan.ROWS_PER_TEXT_MAX) {
                lines.add(new Line(number, hidden ? Masks.MASK : excerpt(line, sought)));
            }
        }
        if (matches > 0) {
            rows.add(new Mention(
                    key.namespace(), key.group(), key.dataId(), release, lines, matches - lines.size(), null));
        }
        return text.length() / MASKED_CHARS_MAX + lines.size() / LINES_MAX;
    }

    /** If a mask has the text, this is the start of the line. */
    private static String excerpt(String line, Predicate<String> sought) {
        int start = 0;
        while (start < line.length() && !sought.test(window(line, start))) {
            start += SOUGHT_MAX;
        }
        return excerpt(line, start < line.length() ? start : 0);
    }

    /** Returns a short part of a line, with dots for what is left out. */
    static String excerpt(String line, int start) {
        return (start > 0 ? "..." : "") + window(line, start) + (start + LINE_CHARS_MAX < line.length() ? "..." : "");
    }

    private static String window(String line, int start) {
        return line.substring(boundary(line, start), boundary(line, start + LINE_CHARS_MAX));
    }

    /** JSON has no half of a surrogate pair. */
    private static int boundary(String line, int at) {
        return at >= line.length() ? line.length() : Character.isLowSurrogate(line.charAt(at)) ? at + 1 : at;
    }
}
