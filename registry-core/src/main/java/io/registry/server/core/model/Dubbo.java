package io.registry.server.core.model;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.text.FrameworkKeys;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes what Dubbo registers and publishes. Its forms are as narrow as Dubbo allows, but a team's own name can still
 * fit one. Its answers decide what people are shown and warned of, and never who is admitted. For lists, they tell which
 * registrations of an address belong to one framework, and what becomes of a sick instance.
 *
 * <p>Which entries are generated also decides which versions every member drops, from {@code HistoryRules.LEVEL_12} on. So
 * those answers must never change; other names need new rules.
 *
 * <p>The revisions of Dubbo 2.7 have groups in upper case, and do not count as generated entries.
 */
public final class Dubbo {

    /** The metadata key of an application's checksum of the interfaces, versions and groups that it exports. */
    public static final String REVISION_KEY = FrameworkKeys.DUBBO_REVISION;

    /** The metadata key of an application's protocols and ports, as JSON. */
    private static final String ENDPOINTS_KEY = "dubbo.endpoints";

    private static final String CLASS_NAME = "[\\w.]+\\.[A-Z][\\w$]*";

    /** Where the rest of the form leaves little doubt, the package may be missing. */
    private static final String INTERFACE_NAME = "(?:[\\w.]+\\.)?[A-Z][\\w$]*";

    /** The side, and {@code INTERFACE:VERSION:GROUP}. The older spelling leaves empty parts out. */
    private static final Pattern INTERFACE = Pattern.compile(
            "(?:providers|consumers):(?:" + INTERFACE_NAME + ":[^:]*:[^:]*|" + CLASS_NAME + "(?::[^:]+)?)");

    private static final String DEFINITION_END = ":[^:]*:[^:]*:(?:provider|consumer):[^:]+";

    /** In Dubbo's default group. */
    private static final Pattern DEFINITION = Pattern.compile(INTERFACE_NAME + DEFINITION_END);

    /** In any other group, since Dubbo uses that of its metadata report or registry if one is set. */
    private static final Pattern DEFINITION_ELSEWHERE = Pattern.compile(CLASS_NAME + DEFINITION_END);

    /** A word and an abbreviation, such as {@code region.CN}, are not taken for a class. */
    private static final Pattern MAPPED = Pattern.compile("(?!\\w+\\.[A-Z]{2,}$)" + CLASS_NAME);

    private static final Pattern REVISION = Pattern.compile("[0-9a-f]{32}");

    /** The revision of dubbo-go is a digest, or a decimal sum of CRC-32s, which is unlikely to look like a date. */
    private static final Pattern GO_REVISION = Pattern.compile("[^:]+:(?:[0-9a-f]{32}|(?!20\\d{6}$)\\d{8,13})");

    private static final Pattern FILE = Pattern.compile(".*\\.(?:(?i:ya?ml|properties|json|xml|toml|html?|txt|conf|md)"
            + "|cfg|ini|lua|groovy|js|py|sh|sql|csv|pem|crt|ftl|tpl)");
    private static final Pattern RULE =
            Pattern.compile(".+\\.(?:configurators|(?:condition|tag|script)-router|MESHAPPRULE)");

    private Dubbo() {}

    /** Returns whether a service lists the providers or the consumers of one interface. */
    public static boolean isInterface(ServiceKey service) {
        return INTERFACE.matcher(service.name()).matches();
    }

    /** Returns whether a service only records the consumers of an interface. Nobody calls its instances. */
    public static boolean isConsumerRecord(ServiceKey service) {
        return service.name().startsWith("consumers:") && isInterface(service);
    }

    /** Returns whether Dubbo has registered an instance, for an interface or for its application. */
    public static boolean hasRegistered(Instance instance) {
        return instance.metadata().containsKey("dubbo") || hasRegisteredApplication(instance);
    }

    /** Returns whether Dubbo has registered an instance for its application, whose service another framework may share. */
    public static boolean hasRegisteredApplication(Instance instance) {
        return FrameworkKeys.showDubbo(instance.metadata());
    }

    /** Returns what the instances of a service have in common that export the same interfaces. */
    public static String exports(Instance instance) {
        return instance.metadata().getOrDefault(REVISION_KEY, "");
    }

    /**
     * Returns a sick instance as Dubbo calls it only for the interfaces that no other one exports. Dubbo takes the weight
     * from the metadata, and a new consumer asks for healthy instances. A port that a web server shares stays unhealthy.
     */
    public static Instance asLastResort(Instance sick) {
        Map<String, String> metadata = new LinkedHashMap<>(sick.metadata());
        // Dubbo notices no removed key. Without a value that changes back, it would keep the weight after a recovery.
        if (metadata.computeIfPresent(ENDPOINTS_KEY, (key, json) -> json + " ") != null) {
            metadata.put("weight", "0");
        }
        return sick.with(sick.weight(), sick.enabled(), metadata).withHealthy(FrameworkKeys.showOnlyDubbo(metadata));
    }

    /** Returns the application that an instance of an interface names, or null. Any other service is its own application. */
    public static @Nullable String application(ServiceKey service, Instance instance) {
        String named = instance.metadata().get("application");
        return named != null && !named.isBlank() && isInterface(service) ? named : null;
    }

    /** Returns whether applications write an entry by themselves. People write rules and {@code dubbo.properties}. */
    public static boolean isGenerated(String group, String dataId) {
        return isDefinition(group, dataId) || isForDiscovery(group, dataId);
    }

    /** Returns whether an entry describes an interface. Each start rewrites it, and no call depends on it. */
    public static boolean isDefinition(String group, String dataId) {
        Pattern form = group.equals("dubbo") ? DEFINITION : DEFINITION_ELSEWHERE;
        return dataId.indexOf(':') >= 0 && form.matcher(dataId).matches();
    }

    /** Returns whether consumers need an entry to find providers: an interface's applications, or a revision's metadata. */
    public static boolean isForDiscovery(String group, String dataId) {
        boolean fits = switch (group) {
            case "mapping" -> MAPPED.matcher(dataId).matches();
            case "dubbo" -> GO_REVISION.matcher(dataId).matches();
            default -> group.length() == 32 && REVISION.matcher(group).matches();
        };
        return fits && !FILE.matcher(dataId).matches() && !isRule(dataId);
    }

    /** Returns whether an entry is an override or a routing rule, which Dubbo reads as YAML. */
    public static boolean isRule(String dataId) {
        return RULE.matcher(dataId).matches();
    }
}
