package io.registry.server.api.admin;

import io.registry.server.core.persistent.Switches;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.RawValue;

/** All switches as Nacos shows them: with its defaults, in its order, and some under another name than they are set by. */
final class SwitchValues {

    private final Switches switches;
    private final Map<String, @Nullable Object> values = new LinkedHashMap<>();

    private SwitchValues(Switches switches) {
        this.switches = switches;
    }

    /** Returns the values by name; v3 names the client versions differently. */
    static Map<String, @Nullable Object> of(Switches switches, boolean v3) {
        return new SwitchValues(switches).collect(v3);
    }

    private Map<String, @Nullable Object> collect(boolean v3) {
        String masters = switches.value("masters");
        values.put("masters", masters == null ? null : List.of(masters.split(",", -1)));
        values.put("adWeightMap", Map.of());
        values.put("defaultPushCacheMillis", switches.pushCacheMillis());
        values.put("clientBeatInterval", switches.clientBeatInterval());
        putNumber("defaultCacheMillis", 3_000);
        values.put("distroThreshold", Double.parseDouble(text("distroThreshold", "0.7")));
        values.put("healthCheckEnabled", switches.checkEnabled());
        putBool("autoChangeHealthCheckEnabled", true);
        values.put("distroEnabled", switches.bool("distro", true));
        values.put("enableStandalone", true);
        values.put("pushEnabled", switches.pushEnabled());
        values.put("checkTimes", switches.number("healthCheckTimes", 3));
        putJson("httpHealthParams", SwitchValidator.paramsJson(5_000, 500, 0.85f));
        putJson("tcpHealthParams", SwitchValidator.paramsJson(5_000, 1_000, 0.75f));
        putJson("mysqlHealthParams", SwitchValidator.paramsJson(3_000, 2_000, 0.65f));
        values.put("incrementalList", List.of());
        putNumber("serverStatusSynchronizationPeriodMillis", 2_000);
        putNumber("serviceStatusSynchronizationPeriodMillis", 5_000);
        putBool("disableAddIP", false);
        putBool("sendBeatOnly", false);
        values.put("lightBeatEnabled", switches.lightBeatEnabled());
        values.put(Switches.LIMITED_URLS, limits(text(Switches.LIMITED_URLS, "")));
        putNumber("distroServerExpiredMillis", 10_000);
        values.put(v3 ? "pushVersionOfGo" : "pushGoVersion", text("pushGoVersion", "0.1.0"));
        values.put(v3 ? "pushVersionOfJava" : "pushJavaVersion", text("pushJavaVersion", "0.1.0"));
        values.put(v3 ? "pushVersionOfPython" : "pushPythonVersion", text("pushPythonVersion", "0.4.3"));
        values.put(v3 ? "pushVersionOfC" : "pushCVersion", text("pushCVersion", "1.0.12"));
        values.put(v3 ? "pushVersionOfCsharp" : "pushCSharpVersion", text("pushCSharpVersion", "0.9.0"));
        values.put("enableAuthentication", false);
        String status = switches.overriddenServerStatus();
        // A cleared switch is an empty string; one that was never set is null.
        boolean cleared = status == null && switches.value(Switches.OVERRIDDEN_SERVER_STATUS) != null;
        values.put("overriddenServerStatus", cleared ? "" : status);
        values.put("defaultInstanceEphemeral", switches.defaultInstanceEphemeral());
        values.put("healthCheckWhiteList", List.of());
        values.put("name", "00-00---000-NACOS_SWITCH_DOMAIN-000---00-00");
        values.put("checksum", null);
        return values;
    }

    private void putNumber(String entry, long otherwise) {
        values.put(entry, switches.number(entry, otherwise));
    }

    private void putBool(String entry, boolean otherwise) {
        values.put(entry, switches.bool(entry, otherwise));
    }

    private void putJson(String entry, String otherwise) {
        values.put(entry, new RawValue(text(entry, otherwise)));
    }

    private String text(String entry, String otherwise) {
        return Objects.requireNonNullElse(switches.value(entry), otherwise);
    }

    /** Of a path that was given twice, the first status applies. */
    private static Map<String, Integer> limits(String text) {
        Map<String, Integer> limits = new LinkedHashMap<>();
        if (!text.isEmpty()) {
            for (String limit : text.split(",", -1)) {
                int colon = limit.lastIndexOf(':');
                limits.putIfAbsent(limit.substring(0, colon), Integer.parseInt(limit.substring(colon + 1)));
            }
        }
        return limits;
    }
}
