package io.registry.server.http;

import io.registry.api.model.ServiceKey;
import io.registry.server.auth.Glob;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The {@code search} parameter: lower-case terms, each of which must occur in some field of a row. {@code *} stands for any
 * text, and a whole IPv4 address is no part of a longer one.
 */
public record SearchTerms(List<String> terms) {
    public static final SearchTerms NONE = new SearchTerms(List.of());
    private static final int LENGTH_MAX = 1_024;
    private static final int TERMS_MAX = 8;
    private static final Pattern WHOLE_ADDRESS = Pattern.compile("\\d+(\\.\\d+){3}(:\\d+)?");

    public static final Param.Given<SearchTerms> PARAM = Param.text(
                    "search", "Words that must all occur in a row, in any case; * stands for any text.")
            .map(SearchTerms::parse)
            .orElse(NONE);

    private static SearchTerms parse(String text) {
        List<String> terms = text.isEmpty()
                ? List.of()
                : List.of(text.toLowerCase(Locale.ROOT).split("(?U)\\s+", TERMS_MAX + 1));
        if (text.length() > LENGTH_MAX || terms.size() > TERMS_MAX) {
            throw Params.refusal("search", text, "at most " + TERMS_MAX + " terms and " + LENGTH_MAX + " characters");
        }
        return new SearchTerms(terms);
    }

    public boolean match(String... fields) {
        for (String term : terms) {
            if (!occurs(term, fields)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the field for a name. It has the group only for a search that names one, or "default" would find all. */
    public String nameOf(String group, String name) {
        for (String term : terms) {
            if (term.contains(ServiceKey.SEPARATOR)) {
                return group + ServiceKey.SEPARATOR + name;
            }
        }
        return name;
    }

    static boolean occurs(String term, String[] fields) {
        for (String field : fields) {
            if (occurs(term, field.toLowerCase(Locale.ROOT))) {
                return true;
            }
        }
        return false;
    }

    private static boolean occurs(String term, String text) {
        if (term.contains("*")) {
            return Glob.fits("*" + term + "*", text);
        }
        int at = text.indexOf(term);
        if (at >= 0 && isDigit(term, 0) && WHOLE_ADDRESS.matcher(term).matches()) {
            while (at >= 0 && (isDigit(text, at - 1) || isDigit(text, at + term.length()))) {
                at = text.indexOf(term, at + 1);
            }
        }
        return at >= 0;
    }

    private static boolean isDigit(String text, int at) {
        return at >= 0 && at < text.length() && Character.isDigit(text.charAt(at));
    }
}
