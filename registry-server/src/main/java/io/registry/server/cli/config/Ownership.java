package io.registry.server.cli.config;

import io.registry.server.auth.Glob;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.core.model.config.ConfigKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the file {@code .owned} of a folder says, as patterns of {@code GROUP/dataId}.
 *
 * @param file null if the folder has none
 * @param owned empty if the folder does not say what it owns
 * @param foreign the exceptions, which begin with an exclamation mark in the file
 */
record Ownership(@Nullable Path file, List<String> owned, List<String> foreign) {

    static final String FILE = ".owned";

    static Ownership parse(Path file, String text, @Nullable String onlyGroup) throws CommandFailure {
        Ownership parsed = new Ownership(file, new ArrayList<>(), new ArrayList<>());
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
                throw new CommandFailure(file + ": line " + (i + 1) + ": no pattern (expected: "
                        + Folder.layout(onlyGroup) + ", with * for any text, and with ! before an exception)");
            }
            (isForeign ? parsed.foreign : parsed.owned).add(pattern);
        }
        return parsed;
    }

    /** Returns the patterns for one directory of the folder, which a command takes for a group of perhaps another name. */
    Ownership narrow(String directory, String group) throws CommandFailure {
        UnaryOperator<List<String>> narrow = patterns -> patterns.stream()
                .filter(pattern -> Glob.fits(part(pattern, 0), directory) || Glob.fits(part(pattern, 0), group))
                .map(pattern -> group + "/" + part(pattern, 1))
                .toList();
        if (isDeclared() && narrow.apply(owned).isEmpty()) {
            throw new CommandFailure(file + ": claims nothing in " + directory + " (expected: a line for that group)");
        }
        return new Ownership(file, narrow.apply(owned), narrow.apply(foreign));
    }

    /** Fails if the file limits nothing, or has an exception that misses what it was written for. */
    void requireEffect(Set<String> groups) throws CommandFailure {
        if (file != null && owned.isEmpty() && foreign.isEmpty()) {
            throw new CommandFailure(file + ": empty (expected: patterns that limit --prune, or no such file)");
        }
        for (String exception : foreign) {
            String group = part(exception, 0);
            boolean misses = isDeclared()
                    ? owned.stream()
                            .noneMatch(pattern ->
                                    overlap(part(pattern, 0), group) && overlap(part(pattern, 1), part(exception, 1)))
                    : !groups.contains(group) && groups.stream().anyMatch(group::equalsIgnoreCase);
            if (misses) {
                throw new CommandFailure(file + ": !" + exception
                        + " spares nothing (expected: an exception within what the folder owns, in the same case)");
            }
        }
    }

    private static String part(String pattern, int index) {
        return pattern.split("/", -1)[index];
    }

    /** Returns whether a name can fit both. Between two wildcards there is room for anything. */
    private static boolean overlap(String one, String other) {
        if (!one.contains("*") || !other.contains("*")) {
            return Glob.fits(one, other) || Glob.fits(other, one);
        }
        int head = Math.min(one.indexOf('*'), other.indexOf('*'));
        int tail = Math.min(one.length() - one.lastIndexOf('*'), other.length() - other.lastIndexOf('*')) - 1;
        return one.startsWith(other.substring(0, head)) && one.endsWith(other.substring(other.length() - tail));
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
