package io.registry.server.health;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.command.NodeLimits;
import io.registry.server.core.model.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The allowlist for headers of HTTP health checks. Any user who can edit a cluster chooses its headers, so other
 * headers are never sent.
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
            Map.Entry<String, String> header = header(entry);
            if (header != null && isAllowed(header.getKey().toLowerCase(Locale.ROOT))) {
                headers.add(header);
            }
        }
        return headers;
    }

    /** Refuses a list of which {@link #read} would skip an entry. The error repeats no value, which may be a secret. */
    public void check(String text) {
        NodeLimits.checkText("healthChecker headers", text, TEXT_MAX);
        String[] entries = text.split("\\|", -1);
        for (int i = 0; i < entries.length; i++) {
            Map.Entry<String, String> header = header(entries[i]);
            if (header == null && !entries[i].isBlank()) {
                throw Fault.CHECK_HEADER_FORM.error(
                        "healthChecker headers: number " + (i + 1)
                                + " cannot be sent (expected: name:value in ASCII, without a second colon)",
                        i + 1);
            }
            if (header != null && !isAllowed(header.getKey().toLowerCase(Locale.ROOT))) {
                String name = UntrustedText.truncate(header.getKey());
                String names = String.join(", ", allowed);
                throw Fault.CHECK_HEADER_NAME.error(
                        "healthChecker headers: " + name + " (expected: one of registry.health-check.headers: " + names
                                + ")",
                        name,
                        names);
            }
        }
    }

    private static Map.@Nullable Entry<String, String> header(String entry) {
        int colon = entry.indexOf(':');
        if (colon <= 0 || entry.indexOf(':', colon + 1) >= 0) {
            return null;
        }
        String name = entry.substring(0, colon).trim();
        String value = entry.substring(colon + 1).trim();
        return isToken(name) && isText(value) ? Map.entry(name, value) : null;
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
