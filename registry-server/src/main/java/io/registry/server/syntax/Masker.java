package io.registry.server.syntax;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Divides a content into keys and values in one pass, and marks what {@link Masks} hides.
 *
 * <p>A parser would not do: the content may be malformed or of any format, and must keep its layout. So this knows only
 * what the usual formats have in common: a key before a colon or an equals sign, and nesting by indentation,
 * brackets or the sections of TOML. Whatever it does not recognize is a value, which a log does not get.
 */
final class Masker {

    private static final Pattern HARMLESS = Pattern.compile(
            "(?i)([\"']?)(?:true|false|on|off|yes|no|null|~|\\[]|\\{}|pt?(?:\\d{1,5}[dhms]t?){1,4}"
                    + "|-?(?:0|[1-9]\\d{0,4})(?:\\.\\d{1,3})?(?: ?(?:[num]?s|[mhd%]|[kmgt]i?b?|b))?|)\\1,?(?=\\s+#|\\z)");

    /** The end of a name that only speaks of a secret. */
    private static final Pattern SETTING = Pattern.compile(
            "(?i)(?:ttl|timeout|expir\\w{1,20}|validity|length|enabled|max[\\w-]{0,30}tokens|allow-?credentials)$");

    /** A name that tells where a token goes, and a value that is the name of a header. A secret may have that name too. */
    private static final Pattern HEADER_SETTING = Pattern.compile("(?i)header(?:[-_.]?name)?$");

    private static final Pattern HEADER =
            Pattern.compile("(?i)([\"']?)(?:x(?:-[a-z]{1,12}){0,3}-|(?:access|auth|api)[-_]?)?"
                    + "(?:authorization|auth|token|key)\\1,?(?=\\s+#|\\z)");

    /** A name for the place of a login, and a URL with only plain words in its path: no user, query or code. */
    private static final Pattern URL_SETTING =
            Pattern.compile("(?i)(?:token|(?:reset|forgot|change)(?:[-_.]?password)?)[-_.]?(?:ur[il]|endpoint)$");

    private static final Pattern PLAIN_URL = Pattern.compile("([\"']?)(?:https?://[\\w.-]{1,253}(?::\\d{1,5})?|(?=/))"
            + "(?:[/._-](?:[a-z]{1,14}+\\d?+|\\d)){0,20}/?\\1,?(?=\\s+#|\\z)");

    private static final Pattern SPACE = Pattern.compile("[\\s\\uFEFF]*+");
    private static final Pattern DASHES = Pattern.compile("(?:-(?:--)?+(?:[ \\t]++|(?![^\\r\\n])))*+");
    private static final Pattern REST_OF_LINE = Pattern.compile("(?:[^\\r\\n\\\\]++|\\\\(?:\\r\\n?|\\n)?)*+");
    private static final Pattern SECTION = Pattern.compile("\\[++(\\p{L}[\\w.-]*+)]++[ \\t]*+(?![^\\r\\n#])");
    private static final Pattern COMMENT = Pattern.compile("#([^\\r\\n]*+)");
    private static final Pattern ANCHORS = Pattern.compile("(?:[&!]\\S*+[ \\t]*+)*+");
    private static final Pattern QUOTED = Pattern.compile("(?s)\"(?:[^\"\\\\]|\\\\.)*+\"?|'(?:[^']|'')*+'?");
    private static final Pattern QUOTED_IN_TOML = Pattern.compile("(?s)(\"{3}|'{3}).*?(?:\\1|\\z)|" + QUOTED);
    private static final Pattern PLAIN_IN_BRACKETS = Pattern.compile("(?:(?! #)[^,\\[\\]{}\\r\\n])*+");

    /** Group 2 or 3 is the name, and group 4 an equals sign. */
    private static final Pattern KEY = Pattern.compile("(?:([\"'])((?:\\\\.|(?!\\1).){1,200}+)\\1[ \\t]{0,80}:"
            + "|([^\\s\"'#:=,{}\\[<][^\\s\"':=,{}]{0,200}+|<<)(?:(?: [\\w.-]{1,80}+){0,9}+[ \\t]{0,80}:(?!\\S)"
            + "|[ \\t]{0,80}(=)))[ \\t]*+");

    private static final Pattern NAME = Pattern.compile("[\\p{L}\\w.\\[\\]/*$<-]++");

    /** Base64 for URLs has underscores too, but letters of both cases. */
    private static final Pattern SNAKE_CASE = Pattern.compile("(?=.*_)(?:[A-Z\\d_]++|[a-z\\d_-]++)");

    /** Group 1 is a well-formed tag. What looks like one in a comment or in character data is not. */
    private static final Pattern MARKUP = Pattern.compile("(?s)<!--.*?(?:-->|\\z)|<!\\[CDATA\\[.*?(?:]]>|\\z)"
            + "|(</?[\\w:.-]++(?:\\s++[\\w:.-]++=(?:\"[^\"<]*+\"|'[^'<]*+'))*+\\s*+/?>)");

    private static final Pattern ATTRIBUTE_VALUE = Pattern.compile("\"[^\"]*+\"|'[^']*+'");
    private static final int NAME_CHARS_MAX = 200;
    private static final int DEPTH_MAX = 1_000;

    /** A key is secret if any name of its path is, from the entry's on. */
    private record Key(int indent, String name, boolean secret) {}

    private final String text;
    private final boolean forLog;
    private final BitSet hidden = new BitSet();
    private final Deque<Key> parents = new ArrayDeque<>();
    private boolean hasFormat;
    private int at;

    /** The last value, which names the next one in a pair of name and value. */
    private String label = "";

    Masker(String text, boolean forLog) {
        this.text = text;
        this.forLog = forLog;
    }

    BitSet ofEntry(String dataId) {
        if (forLog && Syntax.of("", dataId) == Syntax.XML) {
            return allButTags();
        }
        Key entry = new Key(-1, dataId, Secrets.isName("", dataId));
        hasFormat = Syntax.of("", dataId) != null;
        // Seata keeps each setting in an entry of its own, and a password can look like anything.
        if (entry.secret && !hasFormat) {
            value(entry, text.length());
        }
        parents.push(entry);
        while (skip(SPACE) < text.length()) {
            Matcher section = match(SECTION, at);
            if (!hasFormat && section.lookingAt()) {
                parents.clear();
                parents.push(new Key(-1, section.group(1), entry.secret || Secrets.isName("", section.group(1))));
                at = section.end();
            } else {
                line();
            }
        }
        return hidden;
    }

    BitSet ofValue(String dataId, String path) {
        Key key = new Key(-1, path, Secrets.isName("", dataId) || Secrets.isName("", path));
        if (!forLog && !key.secret) {
            return ofEntry("");
        }
        value(key, text.length());
        return hidden;
    }

    /** The keys of XML are the names of its elements and attributes. */
    private BitSet allButTags() {
        for (Matcher markup = MARKUP.matcher(text); markup.find(); ) {
            if (markup.start(1) >= 0) {
                hide(at, markup.start());
                at = markup.end();
                Matcher values = ATTRIBUTE_VALUE.matcher(text).region(markup.start(), at);
                values.results().forEach(value -> hide(value.start() + 1, value.end() - 1));
            }
        }
        hide(at, text.length());
        return hidden;
    }

    private void line() {
        int dash = column(at);
        boolean item = at < skip(DASHES);
        if (comment(parents.element())) {
            return;
        }
        int indent = column(at);
        while (parents.element().indent >= indent) {
            parents.pop();
        }
        Matcher pair = match(KEY, at);
        boolean named = pair.lookingAt();
        Key key = named ? key(parents.element(), pair, indent, item) : parents.element();
        boolean yaml = !named || pair.start(4) < 0;
        if (yaml) {
            value(key, end(ANCHORS, at));
            if (named && (end(REST_OF_LINE, at) == at || text.startsWith("#", at)) && parents.size() < DEPTH_MAX) {
                parents.push(key);
            }
            if (text.startsWith("[", at) || text.startsWith("{", at)) {
                brackets(key);
            }
            if (comment(key)) {
                return;
            }
        }
        // On a screen, the further lines of a harmless value may be a document with secrets of its own.
        boolean quotes = (forLog || key.secret) && (yaml || !hasFormat);
        int end = end(REST_OF_LINE, quotes ? end(yaml ? QUOTED : QUOTED_IN_TOML, at) : at);
        boolean block = text.startsWith("|", at) || text.startsWith(">", at);
        int owner = named ? indent : item ? dash : block ? key.indent : indent;
        while (end > at && (key.secret || (forLog && yaml))) {
            int next = end(SPACE, end);
            if (next == text.length() || column(next) <= owner) {
                break;
            }
            end = end(REST_OF_LINE, next);
        }
        value(key, end);
    }

    /** Reads JSON, or what YAML has of it. */
    private void brackets(Key owner) {
        Deque<Key> open = new ArrayDeque<>();
        Key key = owner;
        do {
            char c = text.charAt(at);
            Matcher pair = match(KEY, at);
            if (open.size() > DEPTH_MAX) {
                at = hide(at, text.length());
            } else if ("[{]},".indexOf(c) >= 0) {
                at++;
                if (c == '[' || c == '{') {
                    open.push(key);
                } else {
                    key = c == ',' ? open.element() : open.pop();
                }
            } else if (pair.lookingAt() && pair.start(4) < 0) {
                key = key(open.element(), pair, 0, false);
            } else if (!comment(key)) {
                int quoted = end(QUOTED, end(ANCHORS, at));
                value(key, "\"'".indexOf(c) >= 0 ? quoted : end(PLAIN_IN_BRACKETS, quoted));
            }
        } while (!open.isEmpty() && skip(SPACE) < text.length());
    }

    private Key key(Key parent, Matcher pair, int indent, boolean item) {
        int group = pair.start(2) < 0 ? 3 : 2;
        int end = group == 2 || pair.start(4) >= 0 ? pair.end(group) : text.indexOf(':', at);
        String name = text.substring(pair.start(group), end).strip();
        at = pair.end();
        // A password or a line of Base64 may have an equals sign too, though no space before it.
        boolean doubtful = pair.start(4) == end
                && (item
                        || parent.indent >= 0
                        || !(name.contains(".")
                                || SNAKE_CASE.matcher(name).matches()
                                || isSetting(end(REST_OF_LINE, at))));
        if (doubtful || !NAME.matcher(name).matches()) {
            at = Math.max(at, prose(parent, pair.start(group), end));
        }
        return new Key(
                indent,
                name,
                parent.secret
                        || Secrets.isName(parent.name, name)
                        || (name.endsWith("value") && Secrets.isName("", label)));
    }

    /** Returns whether what follows an equals sign shows that a key precedes it. */
    private boolean isSetting(int end) {
        return end > at
                && text.charAt(at) != '='
                && (hasFormat || HARMLESS.matcher(text).region(at, end).lookingAt());
    }

    private boolean comment(Key key) {
        Matcher comment = match(COMMENT, at);
        boolean found = comment.lookingAt();
        if (found) {
            at = prose(key, comment.start(1), comment.end());
        }
        return found;
    }

    /** Reads a value up to an offset. */
    private void value(Key key, int end) {
        int from = at;
        int to = end;
        while (to > from && text.charAt(to - 1) <= ' ') {
            to--;
        }
        if (from < to) {
            label = text.substring(from, Math.min(to, from + NAME_CHARS_MAX));
            Pattern form = harmlessForm(key);
            Matcher harmless = form == null ? null : form.matcher(text).region(from, to);
            if (harmless != null && harmless.lookingAt()) {
                from = harmless.end();
            } else if (to - from > 1
                    && "\"'".indexOf(text.charAt(from)) >= 0
                    && text.charAt(to - 1) == label.charAt(0)) {
                from++;
                to--;
            }
        }
        at = Math.max(end, from < to ? prose(key, from, to) : end);
    }

    /** Returns the form of the values that stay visible under a key, or null if none does. */
    private @Nullable Pattern harmlessForm(Key key) {
        if (!key.secret || SETTING.matcher(key.name).find()) {
            return HARMLESS;
        }
        if (forLog) {
            return null;
        }
        if (HEADER_SETTING.matcher(key.name).find()) {
            return HEADER;
        }
        return URL_SETTING.matcher(key.name).find() ? PLAIN_URL : null;
    }

    private int prose(Key key, int from, int to) {
        return forLog || key.secret ? hide(from, to) : Secrets.find(text, from, to, this::hide);
    }

    /** Leaves the space around each line visible, and returns {@code to}. */
    private int hide(int from, int to) {
        int last = -1;
        for (int i = from; i < to; i++) {
            char c = text.charAt(i);
            if (c == '\n' || c == '\r') {
                last = -1;
            } else if (c != ' ' && c != '\t') {
                hidden.set(last < 0 ? i : last, i + 1);
                last = i;
            }
        }
        return to;
    }

    /** Counts the indentation before an offset, with the dashes of lists. */
    private int column(int offset) {
        int start = offset;
        while (start > 0 && " \t-".indexOf(text.charAt(start - 1)) >= 0) {
            start--;
        }
        return offset - start;
    }

    private Matcher match(Pattern pattern, int from) {
        return pattern.matcher(text).region(from, text.length());
    }

    /** Returns the end of what a pattern matches at an offset, which may be nothing. */
    private int end(Pattern pattern, int from) {
        Matcher match = match(pattern, from);
        return match.lookingAt() ? match.end() : from;
    }

    private int skip(Pattern pattern) {
        at = end(pattern, at);
        return at;
    }
}
