package io.registry.server.cli.config;

import io.registry.server.auth.Glob;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.core.model.config.ConfigKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the file {@code .owned} of a folder says, as patterns of {@code GROUP/dataId}.
 *
 * @param owned empty if the folder does not say what it owns
 * @param foreign the exceptions, which begin with an exclamation mark in the file
 */
record Ownership(List<String> owned, List<String> foreign) {

    static final String FILE = ".owned";

    static Ownership parse(String text, @Nullable String onlyGroup) throws CommandFailure {
        Ownership parsed = new Ownership(new ArrayList<>(), new ArrayList<>());
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            boolean isForeign = line.startsWith("!");
            String pattern = (onlyGroup == null ? "" : onlyGroup + "/") + line.substring(isForeign ? 1 : 0);
            // An exception that can match nothing would leave its entries to --prune.
            if (!pattern.matches("[\\w.:*-]+/[\\w.:*-]+")) {
                throw new CommandFailure(FILE + ": line " + (i + 1) + ": no pattern (expected: "
                        + Folder.layout(onlyGroup) + ", with * for any text, and with ! before an exception)");
            }
            (isForeign ? parsed.foreign : parsed.owned).add(pattern);
        }
        return parsed;
    }

    boolean isDeclared() {
        return !owned.isEmpty();
    }

    /** Returns the owned patterns, each by a name that fits it but no narrower one. */
    Map<ConfigKey, String> samples(String namespace) {
        Map<ConfigKey, String> samples = new LinkedHashMap<>();
        for (String pattern : owned) {
            String[] names = pattern.replace("*", "_any_").split("/", -1);
            samples.put(new ConfigKey(namespace, names[0], names[1]), pattern);
        }
        return samples;
    }

    boolean excludes(String name) {
        return fits(foreign, name) || isDeclared() && !fits(owned, name);
    }

    private static boolean fits(List<String> patterns, String name) {
        return patterns.stream().anyMatch(pattern -> Glob.fits(pattern, name));
    }
}
