package io.registry.server.syntax;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Hides passwords and the like as the console's {@code secrets.js} does, by the same names and samples. Texts may be
 * malformed or of any format, so this goes by the names of keys, and errs towards hiding.
 */
public final class Secrets {

    /** Its length says nothing about the value, and every code page has its character. */
    public static final String MASK = "********";

    private static final Pattern NAME = names();
    private static final Pattern CLUE = Pattern.compile(
            String.join(
                    "|",
                    "(?<url>://[^\\s:/@]{0,200})(?::(?<password>[^\\s/]{1,200})@|(?=[:/]))",
                    "jdbc:oracle:\\w{1,8}:[^\\s/@]{1,200}/(?<oracle>\"[^\"\\r\\n]{1,200}\"|[^\\s@]{1,200})@",
                    ":(?<dsn>[^\\s\"']{1,200})@(?=(?:tcp|unix)\\()",
                    "(?<pem>-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)",
                    // An attribute value, before the name in the same tag.
                    "(?<=\\s)value\\s{0,8}=\\s{0,8}(?<early>\"[^\"]{1,10000}+\"|'[^']{1,10000}+')"
                            + "(?=[^<>]{0,200}?\\s(?:name|key)\\s{0,8}=\\s{0,8}[\"'][^\"'<>]{0,200}?" + NAME.pattern()
                            + ")",
                    NAME.pattern() + "(?:[\\w.-]|\\[\\w{0,40}\\]){0,80}+"),
            Pattern.CASE_INSENSITIVE);

    /** After a key, or after the name in a pair of {@code name} and {@code value}. */
    private static final Pattern SEPARATOR = Pattern.compile(
            "(?:[\"']?[,\\s]{1,80}[\"']?value)?\\\\?[\"']?[ \\t]{0,80}[:=：][ \\t]*|</name>\\s{0,80}<value>");

    private static final Pattern QUOTED =
            Pattern.compile("(?s)(\"{3}|'{3}).*?(?:\\1|\\z)|\"(?:[^\"\\\\]|\\\\.){0,20000}+\"|'(?:[^']|''){0,20000}+'");
    private static final Pattern LITERAL = Pattern.compile("[\\w.+-]{1,80}(?=,\\s*\"|\\s*[}\\]])");
    private static final Pattern VALUE_END = Pattern.compile("[,;}\\]>\\s]|/>|\\z");
    private static final Pattern REST_OF_LINE = Pattern.compile("[^\\r\\n]*");
    private static final Pattern NEXT_LINE = Pattern.compile("\\s*[\\r\\n]([ \\t]*)(\\S[^\\r\\n]*)");
    private static final Pattern SPACES = Pattern.compile("[ \\t]+");
    private static final Pattern INDENT = Pattern.compile("[\\s-]*");
    private static final Pattern OPEN_TAG = Pattern.compile("<([\\w:.-]+)(?:\\s[^<>]*)?\\z");
    private static final Pattern REST_OF_TAG = Pattern.compile("[^<>]{0,200}(?<!/)>");

    /** Group 1 is what stays visible of each further line of a value. */
    private static final Pattern LINE_OF_VALUE =
            Pattern.compile("([\\r\\n]\\s*+(?:- )?+(?:[\\w.-]++:(?:[ \\t]++|(?![^\\r\\n])))?+)?+[^\\r\\n]*+");

    private static final int VALUE_CHARS_MAX = 10_000;
    private static final int KEY_CHARS_MAX = 200;

    private record Range(int from, int to) {}

    private final String text;

    private Secrets(String text) {
        this.text = text;
    }

    private static Pattern names() {
        try (InputStream in = Secrets.class.getResourceAsStream("/console/parts/secret-names.js")) {
            Object[] patterns = Pattern.compile("=\\s+/(.*)/;")
                    .matcher(new String(Objects.requireNonNull(in).readAllBytes(), UTF_8))
                    .results()
                    .map(found -> found.group(1))
                    .toArray();
            return Pattern.compile("(?:%s)(?!%s)".formatted(patterns), Pattern.CASE_INSENSITIVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the text with the same lines. Mask a whole text and then pick lines, since a secret can span several. */
    public static String mask(String text) {
        StringBuilder masked = new StringBuilder();
        int at = 0;
        for (Range range : new Secrets(text).find()) {
            masked.append(text, at, range.from);
            Matcher line = LINE_OF_VALUE.matcher(text).region(range.from, range.to);
            while (line.find()) {
                String start = Objects.requireNonNullElse(line.group(1), "");
                String rest = line.group().substring(start.length());
                masked.append(start)
                        .append(rest.isBlank() ? "" : MASK)
                        .append(rest.substring(rest.stripTrailing().length()));
            }
            at = range.to;
        }
        return masked.append(text, at, text.length()).toString();
    }

    /** Masks the value of a key with its whole path. That of a pair of name and value does not show the name. */
    public static String mask(String key, String value) {
        return !value.isEmpty() && (NAME.matcher(key).find() || key.endsWith("].value")) ? MASK : mask(value);
    }

    /** Returns whether a secret is in the line of an error, and begins no later than that. */
    static boolean precede(String text, SyntaxError error) {
        Matcher end = Pattern.compile("\\r\\n?|\\n").matcher(text);
        int lineStart = 0;
        for (int line = 1; line < error.line() && end.find(); line++) {
            lineStart = end.end();
        }
        int at = Math.min(text.length(), lineStart + error.column());
        int from = Math.max(0, at - VALUE_CHARS_MAX);
        int first = lineStart - from;
        return new Secrets(text.substring(from, Math.min(text.length(), at + VALUE_CHARS_MAX)))
                .find().stream().anyMatch(range -> range.to > first && range.from <= at - from);
    }

    private List<Range> find() {
        List<Range> found = new ArrayList<>();
        Matcher clue = CLUE.matcher(text);
        for (int at = 0; clue.find(at); ) {
            Range range = secretAt(clue);
            at = clue.end();
            if (range != null && range.from < range.to) {
                found.add(range);
                at = Math.max(at, range.to);
            }
        }
        return found;
    }

    private @Nullable Range secretAt(Matcher clue) {
        int end = clue.end();
        if (clue.group("url") != null || clue.group("oracle") != null || clue.group("dsn") != null) {
            int start = Math.max(clue.start("password"), Math.max(clue.start("oracle"), clue.start("dsn")));
            return start < 0 ? null : new Range(start, end - 1);
        }
        if (clue.group("early") != null) {
            return new Range(clue.start("early") + 1, end - 1);
        }
        if (clue.group("pem") != null) {
            int last = text.indexOf("-----END", end);
            return new Range(end, last < 0 ? text.length() : last);
        }
        String before = text.substring(Math.max(0, clue.start() - KEY_CHARS_MAX), clue.start());
        String line = before.substring(Math.max(before.lastIndexOf('\n'), before.lastIndexOf('\r')) + 1);
        int start = endOf(SEPARATOR, end);
        // In properties, a space can stand for the equals sign.
        if (start == 0 && line.matches("[\\w.-]*")) {
            start = endOf(SPACES, end);
        }
        if (start > 0) {
            return value(start, line);
        }
        Matcher tag = OPEN_TAG.matcher(before + clue.group());
        int content = tag.find() ? endOf(REST_OF_TAG, end) : 0;
        if (content == 0) {
            return null;
        }
        String element = text.substring(content, Math.min(text.length(), content + VALUE_CHARS_MAX));
        return new Range(content, content + element.indexOf("</" + tag.group(1) + ">"));
    }

    /** {@code line} is the start of the line, up to the clue. */
    private Range value(int start, String line) {
        Matcher quoted = matchAt(QUOTED, start);
        int end = quoted == null ? afterBrackets(start) : quoted.end();
        if (end == start && line.contains("\"")) {
            end = Math.max(start, endOf(LITERAL, start));
        }
        if (end > start && matchAt(VALUE_END, end) != null) {
            int quote = quoted == null ? 0 : quoted.group(1) == null ? 1 : 3;
            return new Range(start + quote, text.regionMatches(start, text, end - quote, quote) ? end - quote : end);
        }
        end = endOf(REST_OF_LINE, end);
        boolean empty = end == start;
        int depth = line.stripLeading().startsWith("#") ? Integer.MAX_VALUE : new Secrets(line).endOf(INDENT, 0);
        for (Matcher next = matchAt(NEXT_LINE, end); next != null; next = matchAt(NEXT_LINE, end)) {
            int indent = next.group(1).length();
            String rest = next.group(2);
            boolean belongs = empty && (rest.startsWith("#") || indent == depth && rest.startsWith("- "));
            if (indent <= depth && !belongs && text.charAt(end - 1) != '\\') {
                break;
            }
            end = next.end();
        }
        return new Range(start, end);
    }

    /** Returns the end of the list or object at an offset, or that offset. */
    private int afterBrackets(int start) {
        int at = start;
        for (int depth = 0; at < text.length() && (depth > 0 || at == start); ) {
            char c = text.charAt(at);
            if (c == '[' || c == '{') {
                depth++;
            } else if (depth == 0) {
                break;
            } else if (c == ']' || c == '}') {
                depth--;
            }
            at = Math.max(at + 1, c == '"' ? endOf(QUOTED, at) : 0);
        }
        return at;
    }

    private @Nullable Matcher matchAt(Pattern pattern, int at) {
        Matcher matcher = pattern.matcher(text).region(at, text.length()).useTransparentBounds(true);
        return matcher.lookingAt() ? matcher : null;
    }

    /** Returns where a match ends, or 0. */
    private int endOf(Pattern pattern, int at) {
        Matcher match = matchAt(pattern, at);
        return match == null ? 0 : match.end();
    }
}
