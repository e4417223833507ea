package io.registry.server.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The allowlist for headers of HTTP health checks. Any user who can edit a cluster chooses its headers, so other
 * headers are stored but not sent.
 *
 * @param allowed header names, ignoring case; a trailing asterisk matches any suffix
 */
public record CheckHeaders(List<String> allowed) {

    /** Identity, content negotiation and custom headers. */
    public static final CheckHeaders DEFAULT =
            new CheckHeaders(List.of("accept", "accept-language", "authorization", "cookie", "user-agent", "x-*"));

    /** A longer header list is ignored. */
    private static final int TEXT_MAX = 4_096;

    public CheckHeaders {
        allowed = allowed.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    }

    /**
     * Parses {@code name:value|name:value}. Skips entries that are malformed, have a second colon, contain unsafe
     * characters or are not allowed.
     */
    List<Map.Entry<String, String>> read(String text) {
        List<Map.Entry<String, String>> headers = new ArrayList<>();
        if (text.length() > TEXT_MAX) {
            return headers;
        }
        for (String entry : text.split("\\|", -1)) {
            int colon = entry.indexOf(':');
            if (colon <= 0 || entry.indexOf(':', colon + 1) >= 0) {
                continue;
            }
            String name = entry.substring(0, colon).trim();
            String value = entry.substring(colon + 1).trim();
            if (isToken(name) && isText(value) && isAllowed(name.toLowerCase(Locale.ROOT))) {
                headers.add(Map.entry(name, value));
            }
        }
        return headers;
    }

    private boolean isAllowed(String name) {
        for (String each : allowed) {
            boolean all = each.endsWith("*");
            if (all ? name.startsWith(each.substring(0, each.length() - 1)) : name.equals(each)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isToken(String name) {
        return !name.isEmpty()
                && name.chars().allMatch(c -> c == '-' || c == '_' || c < 128 && Character.isLetterOrDigit(c));
    }

    private static boolean isText(String value) {
        return value.chars().allMatch(c -> c >= ' ' && c < 127);
    }
}
