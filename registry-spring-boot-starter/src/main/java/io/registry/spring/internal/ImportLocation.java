package io.registry.spring.internal;

import io.registry.api.model.ServiceKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.springframework.boot.context.config.ConfigDataLocation;

/**
 * One {@code registry:} location of {@code spring.config.import}.
 *
 * @param refresh whether the application follows changes
 * @param profileSpecific whether it was derived from another location for a profile
 */
public record ImportLocation(String dataId, String group, boolean refresh, boolean optional, boolean profileSpecific) {

    public static final String PREFIX = "registry:";

    private static final Pattern DATA_ID = Pattern.compile("[\\w.:-]{1,256}");
    private static final Pattern GROUP = Pattern.compile("[\\w.:-]{1,128}");
    private static final String CHARACTERS = " letters, digits, -, _, : and .";

    /** Takes the group as an option, or as in {@link #name}. Throws {@link IllegalArgumentException} if a name or an option is invalid. */
    public static ImportLocation parse(ConfigDataLocation location) {
        String[] parts = location.getNonPrefixedValue(PREFIX).strip().split("\\?", 2);
        int slash = parts[0].indexOf('/');
        String dataId = parts[0].substring(slash + 1);
        if (!DATA_ID.matcher(dataId).matches()) {
            throw invalid(parts[0], "data id", dataId, "1 to 256" + CHARACTERS);
        }
        Map<String, String> options = parts.length == 1 ? Map.of() : options(dataId, parts[1]);
        String group =
                slash < 0 ? options.getOrDefault("group", ServiceKey.DEFAULT_GROUP) : parts[0].substring(0, slash);
        if (slash >= 0 && options.containsKey("group")) {
            throw invalid(parts[0], "group", options.get("group"), "the group either before the slash or as an option");
        }
        if (!GROUP.matcher(group).matches()) {
            throw invalid(parts[0], "group", group, "1 to 128" + CHARACTERS);
        }
        String refresh = options.getOrDefault("refresh", "true");
        if (!refresh.equals("true") && !refresh.equals("false")) {
            throw invalid(dataId, "refresh", refresh, "true or false");
        }
        return new ImportLocation(dataId, group, refresh.equals("true"), location.isOptional(), false);
    }

    private static Map<String, String> options(String dataId, String query) {
        Map<String, String> options = new HashMap<>();
        for (String option : query.split("&", -1)) {
            String[] pair = option.split("=", 2);
            String name = pair[0];
            // The value of an unknown option is not shown, since it may be a password.
            if (!name.equals("group") && !name.equals("refresh")) {
                throw invalid(dataId, "option", name, "group or refresh; client settings go below registry.client");
            }
            String value = pair.length == 1 ? "" : pair[1];
            if (options.put(name, value) != null) {
                throw invalid(dataId, name, value, "the option only once");
            }
        }
        return options;
    }

    private static IllegalArgumentException invalid(String dataId, String name, String value, String expected) {
        return new IllegalArgumentException("spring.config.import=" + PREFIX + dataId + ": " + name + ": "
                + (value.isEmpty() ? "nothing" : value) + " (expected: " + expected + ")");
    }

    /**
     * Returns the location of a profile's entry; nothing if no entry can have that name.
     *
     * @param extension the end of the data id that stays behind the profile, with its dot; or empty
     */
    public Optional<ImportLocation> ofProfile(String profile, String extension) {
        String name = dataId.substring(0, dataId.length() - extension.length()) + "-" + profile + extension;
        return DATA_ID.matcher(name).matches()
                ? Optional.of(new ImportLocation(name, group, refresh, true, true))
                : Optional.empty();
    }

    /** Names the entry in messages and as a property source. */
    public String name() {
        return PREFIX + group + "/" + dataId;
    }
}
