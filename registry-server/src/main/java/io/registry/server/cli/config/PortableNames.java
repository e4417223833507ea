package io.registry.server.cli.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Spells a group or data id so that Windows takes it as the name of a file. Windows refuses a colon and the names of its
 * devices, and drops a final dot. The spelling is percent-encoding, which is unambiguous because no name has a percent sign.
 *
 * <p>The devices are {@code con}, {@code prn}, {@code aux}, {@code nul}, {@code com0} to {@code com9} and {@code lpt0}
 * to {@code lpt9}, alone or before a dot. So {@code aux.yaml} becomes {@code %61ux.yaml}, and {@code notes.} becomes
 * {@code notes%2E}. Outside Windows, a pull writes the plain name and warns, unless the file is portable already. An
 * entry with a file in each spelling is an error.
 */
final class PortableNames {

    private static final Pattern REFUSED =
            Pattern.compile("(?i):|\\.$|^(?=(?:con|prn|aux|nul|com\\d|lpt\\d)(?:\\.|$)).");

    private static final Pattern ESCAPE = Pattern.compile("%([0-7][0-9A-F])");

    private PortableNames() {}

    /** Returns most names as they are. */
    static String encode(String name) {
        return REFUSED.matcher(name)
                .replaceAll(refused -> "%%%02X".formatted((int) refused.group().charAt(0)));
    }

    /** Decodes only what {@link #encode} writes, so that a name has at most two spellings. */
    static String decode(String fileName) {
        String name = ESCAPE.matcher(fileName)
                .replaceAll(
                        escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
        return encode(name).equals(fileName) ? name : fileName;
    }
}
