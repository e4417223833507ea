package io.registry.server.cli.shell;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the value of an option that is a length of time. */
public final class Durations {

    private static final Pattern FORM = Pattern.compile("([1-9]\\d{0,8})([smhd])");

    private Durations() {}

    public static Duration parse(String option, String text) throws UsageError {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            throw new UsageError(option + ": " + text + " (expected: a number with s, m, h or d, such as 30m)");
        }
        return Duration.parse((parts.group(2).equals("d") ? "P" : "PT") + parts.group());
    }
}
