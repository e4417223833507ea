package io.registry.client;

import io.registry.api.model.Instance;
import io.registry.api.text.TypedText;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What an application says about itself. Servers choose texts and lists by it. The zone is one of the labels. */
record Labels(SortedMap<String, String> values) {

    static final Labels NONE = new Labels(new TreeMap<>());

    /** The name of the label, and the key in an instance's metadata. */
    static final String ZONE = "zone";

    /** As a zone, it asks for the instances of all zones. */
    private static final String ALL_ZONES = "*";

    /** A server keeps 32 labels of a connection, and five are the client's own. */
    private static final int COUNT_MAX = 27;

    private static final Pattern WORD = Pattern.compile("[A-Za-z0-9_.-]{1,128}");
    private static final String WORD_RULE = "1 to 128 letters, digits or _-.";

    /** The names of a server's zones may have colons. */
    private static final Pattern ZONE_NAME = Pattern.compile("\\*|[A-Za-z0-9_.:-]{1,128}");

    /** Servers fill these in themselves. */
    private static final List<String> RESERVED = List.of("AppName", "ClientIp", "ClientVersion");

    Labels {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /** Splits {@code name=value,name=value}, which is the text of the given property. */
    static Map<String, String> parse(String property, String text) {
        Map<String, String> labels = new LinkedHashMap<>();
        for (String pair : text.split(",", -1)) {
            if (pair.isBlank()) {
                continue;
            }
            String[] parts = pair.split("=", 2);
            if (parts.length < 2 || labels.put(parts[0].strip(), parts[1]) != null) {
                throw ClientOptions.invalid(
                        property, TypedText.visible(text), "name=value, with commas between and each name once");
            }
        }
        return labels;
    }

    /** Sets a label, or removes it if the value is blank. */
    Labels with(String name, String value) {
        if (!WORD.matcher(name).matches() || RESERVED.contains(name)) {
            throw ClientOptions.invalid("label", TypedText.visible(name), WORD_RULE + ", and none of " + RESERVED);
        }
        SortedMap<String, String> changed = new TreeMap<>(values);
        if (value.isBlank()) {
            changed.remove(name);
        } else if ((name.equals(ZONE) ? ZONE_NAME : WORD).matcher(value.strip()).matches()) {
            changed.put(name, value.strip());
        } else {
            throw ClientOptions.invalid(
                    "label " + name, TypedText.visible(value), WORD_RULE + (name.equals(ZONE) ? ":, or *" : ""));
        }
        if (changed.size() > COUNT_MAX) {
            throw ClientOptions.invalid("label", name, "at most " + COUNT_MAX + " labels, the zone included");
        }
        return new Labels(changed);
    }

    /** Returns the zone; empty if there is none. */
    String zone() {
        return values.getOrDefault(ZONE, "");
    }

    /** Puts an instance into the zone, unless it names its own. */
    Instance locate(Instance instance) {
        if (zone().isEmpty() || zone().equals(ALL_ZONES) || instance.metadata().containsKey(ZONE)) {
            return instance;
        }
        Map<String, String> metadata = new LinkedHashMap<>(instance.metadata());
        metadata.put(ZONE, zone());
        return instance.with(instance.weight(), instance.enabled(), metadata);
    }

    /**
     * Tells apart the applications of one machine that may be served different texts. The zone is that of the machine, so
     * it does not count. Empty without other labels.
     */
    String audience() {
        return values.entrySet().stream()
                .filter(label -> !label.getKey().equals(ZONE))
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(Collectors.joining(","));
    }
}
