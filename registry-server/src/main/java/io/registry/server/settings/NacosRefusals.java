package io.registry.server.settings;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** Makes one error of all that is wrong with the variables and properties of Nacos, so that one failed start is enough. */
final class NacosRefusals {

    private NacosRefusals() {}

    /**
     * @param without returns the settings, except for these translated ones
     * @throws StartupException if anything was refused, or if a translated setting breaks its rule
     */
    static void check(Translation nacos, Function<Set<String>, Settings> without) {
        Set<String> dropped = new HashSet<>();
        boolean again = !nacos.settings().isEmpty();
        // The readers stop at their first error, so they run again without the setting that has caused it.
        while (again) {
            try {
                RegistryProperties.read(without.apply(dropped));
                again = false;
            } catch (StartupException e) {
                again = dropped.addAll(blame(nacos, Objects.requireNonNull(e.getMessage()), dropped));
            }
        }
        Set<String> refusals = nacos.refusals();
        if (!refusals.isEmpty()) {
            String count = refusals.size() == 1 ? "" : refusals.size() + " errors in the settings of Nacos\n  - ";
            throw new StartupException(count + String.join("\n  - ", refusals));
        }
    }

    /**
     * Returns the translated settings that an error is about, and keeps it unless it only follows from an earlier one.
     * An error about another setting is left to the real reading, and its translated neighbours make way for the rest.
     */
    private static List<String> blame(Translation nacos, String error, Set<String> dropped) {
        List<String> left = nacos.settings().keySet().stream()
                .filter(name -> !dropped.contains(name))
                .toList();
        List<String> named = left.stream()
                .filter(name -> error.startsWith(name + ":") || error.contains(name + " (from "))
                .toList();
        if (named.isEmpty()) {
            String prefix = error.replaceFirst("(?s)[\\w-]*:.*", "");
            return left.stream().filter(name -> name.startsWith(prefix)).toList();
        }
        if (dropped.stream().noneMatch(error::contains)) {
            nacos.refuse(error);
        }
        return named;
    }
}
