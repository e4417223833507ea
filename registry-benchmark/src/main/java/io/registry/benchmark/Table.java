package io.registry.benchmark;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The results, with a column for each server. A cell shows the median and the range of its values. */
final class Table {

    private static final MathContext DIGITS = new MathContext(3);

    private final List<String> columns;
    private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private final Map<String, String> scenarioOfRow = new HashMap<>();
    private final List<Failure> failures = new ArrayList<>();
    private final Set<String> leftOut = new LinkedHashSet<>();
    private String scenario = "";

    private record Failure(String scenario, String column, String message) {}

    Table(List<String> columns) {
        this.columns = columns;
    }

    /** Names the scenario of the rows and failures that follow. */
    void enter(String name) {
        scenario = name;
    }

    /** Marks the column's cells in all rows of the present scenario. */
    void fail(String column, BenchmarkException cause) {
        String message = column + ", " + scenario + ": " + cause.getMessage();
        failures.add(new Failure(scenario, column, message));
        notes.add(message);
    }

    /** Marks all cells of a server that takes part in no scenario. */
    void leaveOut(String column) {
        leftOut.add(column);
    }

    List<String> failures() {
        return failures.stream().map(Failure::message).toList();
    }

    /** @param value NaN if it could not be measured */
    void add(String row, String column, double value) {
        scenarioOfRow.put(row, scenario);
        rows.computeIfAbsent(row, unused -> new HashMap<>())
                .computeIfAbsent(column, unused -> new ArrayList<>())
                .add(value);
    }

    void note(String column, String note) {
        notes.add(column + ": " + note + ".");
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    String markdown() {
        List<List<String>> lines = new ArrayList<>();
        lines.add(new ArrayList<>(List.of("")));
        columns.forEach(column -> lines.get(0).add(column.replace("|", "\\|")));
        rows.forEach((row, cells) -> lines.add(line(row, scenarioOfRow.getOrDefault(row, ""), cells)));
        // A scenario without any figure gets one row for its marks.
        failures.stream()
                .map(Failure::scenario)
                .distinct()
                .filter(name -> !scenarioOfRow.containsValue(name))
                .forEach(name -> lines.add(line(name, name, Map.of())));
        int[] widths = new int[columns.size() + 1];
        List<String> rule = new ArrayList<>();
        for (int i = 0; i < widths.length; i++) {
            for (List<String> line : lines) {
                widths[i] = Math.max(Math.max(3, widths[i]), line.get(i).length());
            }
            rule.add("-".repeat(widths[i] - 1) + (i == 0 ? "-" : ":"));
        }
        lines.add(1, rule);

        StringBuilder text = new StringBuilder();
        for (List<String> line : lines) {
            for (int i = 0; i < widths.length; i++) {
                String padding = " ".repeat(widths[i] - line.get(i).length());
                text.append("| ").append(i == 0 ? line.get(i) + padding : padding + line.get(i));
                text.append(' ');
            }
            text.append("|\n");
        }
        notes.forEach(note -> text.append('\n').append(note).append('\n'));
        return text.toString();
    }

    private List<String> line(String row, String ofScenario, Map<String, List<Double>> cells) {
        List<String> line = new ArrayList<>(List.of(row));
        for (String column : columns) {
            String cell = cell(cells.getOrDefault(column, List.of()));
            if (hasFailed(column, ofScenario)) {
                cell = cell.equals("-") ? "failed" : cell + " (failed)";
            }
            line.add(cell);
        }
        return line;
    }

    private boolean hasFailed(String column, String inScenario) {
        return leftOut.contains(column)
                || failures.stream()
                        .anyMatch(failure -> failure.column().equals(column)
                                && failure.scenario().equals(inScenario));
    }

    private static String cell(List<Double> values) {
        double median = median(values);
        if (!Double.isFinite(median)) {
            return "-";
        }
        String min = format(Collections.min(values));
        String max = format(Collections.max(values));
        return min.equals(max) ? min : format(median) + " (" + min + "-" + max + ")";
    }

    private static double median(List<Double> values) {
        if (values.isEmpty() || values.contains(Double.NaN)) {
            return Double.NaN;
        }
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }

    /** Rounds to three digits, since no figure here is more exact. */
    private static String format(double value) {
        if (!Double.isFinite(value)) {
            return "-";
        }
        BigDecimal rounded = BigDecimal.valueOf(value).round(DIGITS).stripTrailingZeros();
        return String.format(Locale.ROOT, "%,." + Math.max(0, rounded.scale()) + "f", rounded);
    }
}
