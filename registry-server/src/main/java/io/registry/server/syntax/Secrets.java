package io.registry.server.syntax;

import static java.util.regex.Pattern.CASE_INSENSITIVE;

import java.util.function.IntBinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names and forms by which a secret is guessed. The guess can miss, so a log does not rely on it. Every pattern is
 * bounded, or what it reads is not read again.
 */
final class Secrets {

    private static final String NAMES = "(?:pass(?:word|wd|phrase)|(?<!by|com)pass\\b|pwd|secret|token(?!iz)|credential"
            + "|authorization(?![\\w.-])|webhook|\\b(?:sk|pin)\\b|密码|密钥"
            + "|key(?<!(?:routing|public|partition|cache)[-_.]?key)s?+(?-i:(?![a-z\\d]))"
            + "(?![-_.]?(?:prefix|store|(?:de)?serializer))|(?:api|access|private)key)";
    private static final Pattern NAME = Pattern.compile(NAMES, CASE_INSENSITIVE);

    /** A secret within a value, a comment or an unknown format. A group is the secret, or else its name. */
    private static final Pattern CLUE = Pattern.compile(
            String.join(
                    "|",
                    ":\\\\?/\\\\?/(?:[^\\s:/@]{0,200}+:([^\\s/]{1,200})@|([^\\s:/@?]{1,200}+)@|(?!hook)[\\w.-]*+)",
                    "(?:hooks\\.[\\w.]{1,80}+|hooks?)\\\\?/([\\w\\\\/-]{16,}+)",
                    "jdbc:oracle:\\w{1,8}:[^\\s/@]{1,200}/(\"[^\"\\r\\n]{1,200}\"|[^\\s@]{1,200})@",
                    ":(?<=(?:^|[\\s\"'=])\\w{1,32}:)([^\\s\"']{1,200})@(?=(?:tcp|unix)\\()",
                    "Bearer ([^\\s\"']++)",
                    // In XML, the attribute value may precede the name, and the attribute key may be that name.
                    "\\svalue=[\"']([^\"']++)(?=[^<>]{0,200}?\\s(?:name|key)=[\"'][^\"']{0,200}?" + NAMES + ")",
                    "\\skey=(?=[\"'][^\"']{0,200}+[\"'](?:>|\\s{1,80}value))",
                    "(?<pem>PRIVATE KEY[A-Z ]{0,6}-----(?<!END [A-Z -]{0,40}))",
                    "(?<name>" + NAMES + "[\\w.\\[\\]-]{0,80}+)"),
            CASE_INSENSITIVE);

    /** After a key, or after the name in a pair of name and value. The groups are values in quotes. */
    private static final Pattern ASSIGNMENT = Pattern.compile(
            "(?:(?:[\"']?[,\\s]{1,80}[\"']?value)?\\\\?[\"']?[ \\t]{0,80}[:=：]|(?<=(?m:^)[\\w.-]{1,200})[ \\t])[ \\t]*+"
                    + "(?:\"((?:[^\"\\\\]|\\\\.)*+)\"|'([^']*+)')?");

    private static final Pattern ELEMENT = Pattern.compile("(</name>\\s{0,80}<value>)|[^<>]{0,200}+(?<!/)>");
    private static final Pattern TAG = Pattern.compile("<([\\w:.-]++)(?:[^<>=]*+=[^<>]*+)?\\z");
    private static final int TAG_CHARS_MAX = 200;

    private Secrets() {}

    /** The name of its parent can make a name harmless, as in {@code routing.key}. */
    static boolean isName(String parent, String name) {
        String path = parent + "." + name;
        return NAME.matcher(path)
                .region(parent.length() + 1, path.length())
                .useTransparentBounds(true)
                .find();
    }

    /**
     * Passes the secrets that begin in a range to {@code hide}, which returns their end. Returns the end of the range, or
     * that of a private key or an element of XML which reaches further.
     */
    static int find(String text, int from, int to, IntBinaryOperator hide) {
        Matcher clue = CLUE.matcher(text).useTransparentBounds(true);
        int at = from;
        while (at < to && clue.region(at, to).find()) {
            at = clue.end();
            if (clue.start("pem") >= 0) {
                at = hide.applyAsInt(at, endAt("-----END", text, at));
            } else if (clue.start("name") >= 0) {
                at = afterName(text, at, to, hide);
            } else {
                at = Math.max(at, hideGroup(clue, hide));
            }
        }
        return Math.max(at, to);
    }

    private static int afterName(String text, int at, int to, IntBinaryOperator hide) {
        Matcher value = ASSIGNMENT.matcher(text).region(at, to).useTransparentBounds(true);
        if (value.useAnchoringBounds(false).lookingAt()) {
            return hideGroup(value, hide) > 0 ? value.end() : hide.applyAsInt(value.end(), to);
        }
        Matcher element = ELEMENT.matcher(text).region(at, text.length());
        Matcher tag = TAG.matcher(text).region(Math.max(0, at - TAG_CHARS_MAX), at);
        if (!element.lookingAt() || (element.start(1) < 0 && !tag.find())) {
            return at;
        }
        String end = "</" + (element.start(1) >= 0 ? "value" : tag.group(1));
        return hide.applyAsInt(element.end(), endAt(end, text, element.end()));
    }

    /** Returns the end of the group that has matched, or 0. */
    private static int hideGroup(Matcher match, IntBinaryOperator hide) {
        for (int group = 1; group <= match.groupCount(); group++) {
            if (match.start(group) >= 0) {
                return hide.applyAsInt(match.start(group), match.end(group));
            }
        }
        return 0;
    }

    private static int endAt(String sought, String text, int from) {
        int index = text.indexOf(sought, from);
        return index < 0 ? text.length() : index;
    }
}
