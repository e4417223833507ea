package io.registry.server.cli.shell;

import io.registry.server.codec.UntrustedText;
import java.io.PrintStream;
import java.text.Normalizer;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine.Help.Ansi;
import tools.jackson.databind.JsonNode;

/** Prints rows of JSON in aligned columns. */
public final class Table {

    private static final int CELL_MAX = 400;
    private static final int GAP = 2;

    private final Map<String, Function<JsonNode, String>> columns = new LinkedHashMap<>();

    public Table column(String heading, Function<JsonNode, String> cell) {
        columns.put(heading, cell);
        return this;
    }

    /** Adds a column with the value at a JSON pointer. */
    public Table column(String heading, String pointer) {
        return column(
                heading, row -> row.at(pointer).isNull() ? "" : row.at(pointer).asString(""));
    }

    public Table timeColumn(String heading, String pointer) {
        return column(heading, row -> time(row.at(pointer).asLong(0)));
    }

    /** Returns a local time, or the empty text for 0. */
    public static String time(long millis) {
        return millis == 0
                ? ""
                : DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT)
                        .format(Instant.ofEpochMilli(millis).atZone(ZoneId.systemDefault()));
    }

    void print(PrintStream out, Collection<JsonNode> rows) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(List.copyOf(columns.keySet()));
        for (JsonNode row : rows) {
            lines.add(columns.values().stream()
                    .map(column -> Printable.line(UntrustedText.truncate(column.apply(row), CELL_MAX)))
                    .map(cell -> cell.isBlank() ? "-" : cell)
                    .toList());
        }
        int[] widths = new int[columns.size()];
        lines.forEach(line -> Arrays.setAll(widths, i -> Math.max(widths[i], width(line.get(i)))));
        for (List<String> line : lines) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                text.append(line.get(i)).append(" ".repeat(widths[i] - width(line.get(i)) + GAP));
            }
            out.println(text.toString().stripTrailing());
        }
    }

    /** East Asian letters take two columns. Picocli would take {@code @|} for markup, and an accent for a letter. */
    private static int width(String text) {
        String plain = Normalizer.normalize(text, Normalizer.Form.NFC).replace('@', 'a');
        return Ansi.OFF.text(plain).getCJKAdjustedLength();
    }
}
