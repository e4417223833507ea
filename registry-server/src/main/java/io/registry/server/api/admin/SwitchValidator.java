package io.registry.server.api.admin;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.persistent.Switches;
import io.registry.server.http.JsonText;
import io.registry.server.http.Param;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Validates the values of Nacos's switches. Many have no effect and exist because scripts set and read them. */
final class SwitchValidator {

    private static final Set<String> PUSH_TYPES = Set.of("java", "go", "python", "c", "csharp");

    /** The longest value of a switch that takes any text. */
    private static final int TEXT_MAX = 4096;

    /** Nacos shows these switches under another name than it sets them by. Here both names set them. */
    private static final Map<String, String> SHOWN_NAMES = Map.of(
            "healthCheckEnabled",
            Switches.CHECK,
            "checkTimes",
            "healthCheckTimes",
            "distroEnabled",
            "distro",
            "defaultPushCacheMillis",
            Switches.PUSH_CACHE_MILLIS);

    record Setting(String entry, String value) {}

    private SwitchValidator() {}

    /**
     * Validates a value.
     *
     * @return the setting to store; null for an unknown or read-only entry, which is not an error
     * @throws RegistryException if the value is invalid
     */
    static @Nullable Setting check(String name, String value) {
        String entry = SHOWN_NAMES.getOrDefault(name, name);
        return switch (entry) {
            case Switches.PUSH_CACHE_MILLIS ->
                atLeast(entry, value, 10_000, "min cache time for http or tcp is too small(<10000)");
            case "defaultCacheMillis" -> atLeast(entry, value, 1_000, "min default cache time  is too small(<1000)");
            case "serverStatusSynchronizationPeriodMillis" ->
                atLeast(entry, value, 1_000, "serverStatusSynchronizationPeriodMillis is too small(<15000)");
            case "serviceStatusSynchronizationPeriodMillis" ->
                atLeast(entry, value, 5_000, "serviceStatusSynchronizationPeriodMillis is too small(<5000)");
            case Switches.CLIENT_BEAT_INTERVAL, "distroServerExpiredMillis" ->
                new Setting(entry, Long.toString(longInteger(entry, value)));
            case "healthCheckTimes" -> new Setting(entry, Integer.toString(integer(entry, value)));
            case Switches.LIGHT_BEAT_ENABLED,
                    "autoChangeHealthCheckEnabled",
                    Switches.PUSH_ENABLED,
                    Switches.DEFAULT_INSTANCE_EPHEMERAL,
                    Switches.CHECK,
                    "distro",
                    "disableAddIP",
                    "sendBeatOnly" -> new Setting(entry, Boolean.toString(bool(entry, value)));
            case "pushVersion" -> pushVersion(value);
            case "distroThreshold" -> threshold(entry, value);
            case "httpHealthParams", "tcpHealthParams" -> healthParams(entry, value, true);
            case "mysqlHealthParams" -> healthParams(entry, value, false);
            case Switches.LIMITED_URLS -> limits(value);
            case Switches.OVERRIDDEN_SERVER_STATUS, "masters" -> new Setting(entry, bounded(entry, value));
            default -> shownPushVersion(entry, value);
        };
    }

    private static @Nullable Setting shownPushVersion(String name, String version) {
        return PUSH_TYPES.stream()
                .filter(type -> name.equals(versionEntry(type)) || name.equalsIgnoreCase("pushVersionOf" + type))
                .findAny()
                .map(type -> pushVersion(type + ":" + version))
                .orElse(null);
    }

    private static Setting atLeast(String entry, String value, long least, String refusal) {
        long number = longInteger(entry, value);
        if (number < least) {
            throw refused(refusal);
        }
        return new Setting(entry, Long.toString(number));
    }

    private static Setting pushVersion(String value) {
        int colon = value.indexOf(':');
        String version = value.substring(colon + 1);
        if (colon < 0 || !isVersion(version)) {
            throw refused("illegal version, must match: [0-9]+\\.[0-9]+\\.[0-9]+");
        }
        String type = value.substring(0, colon);
        if (!PUSH_TYPES.contains(type)) {
            throw refused("unsupported client type: " + type);
        }
        return new Setting(versionEntry(type), version);
    }

    private static String versionEntry(String type) {
        return switch (type) {
            case "java" -> "pushJavaVersion";
            case "go" -> "pushGoVersion";
            case "python" -> "pushPythonVersion";
            case "c" -> "pushCVersion";
            default -> "pushCSharpVersion";
        };
    }

    private static boolean isVersion(String text) {
        int parts = 1;
        int digits = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '.' && digits > 0) {
                parts++;
                digits = 0;
            } else if (c >= '0' && c <= '9' && digits < 9) {
                digits++;
            } else {
                return false;
            }
        }
        return parts == 3 && digits > 0;
    }

    private static Setting threshold(String entry, String value) {
        float threshold = decimal(entry, value);
        if (!(threshold > 0) || Float.isInfinite(threshold)) {
            throw refused("distroThreshold can not be zero or negative: " + threshold);
        }
        return new Setting(entry, Float.toString(threshold));
    }

    private static Setting healthParams(String entry, String value, boolean bounded) {
        Map<String, @Nullable Object> json = JsonText.object(entry, bounded(entry, value));
        if (json == null) {
            throw refused("json param invalid.");
        }
        int max = number(json, "max", 5_000);
        int min = number(json, "min", 500);
        String factorText = JsonText.scalar(json, "factor");
        float factor = factorText == null ? 0.85f : decimal("factor", factorText);
        if (bounded && max < 3_000) {
            throw refused("max check time for http or tcp is too small(<3000)");
        }
        if (bounded && min < 500) {
            throw refused("min check time for http or tcp is too small(<500)");
        }
        if (!(factor >= 0 && factor <= 1)) {
            throw refused("malformed factor");
        }
        return new Setting(entry, paramsJson(max, min, factor));
    }

    private static int number(Map<String, @Nullable Object> json, String name, int otherwise) {
        String text = JsonText.scalar(json, name);
        return text == null ? otherwise : integer(name, text);
    }

    static String paramsJson(int max, int min, float factor) {
        return "{\"max\":" + max + ",\"min\":" + min + ",\"factor\":" + factor + "}";
    }

    private static Setting limits(String value) {
        if (value.isEmpty()) {
            return new Setting(Switches.LIMITED_URLS, "");
        }
        for (String limit : bounded(Switches.LIMITED_URLS, value).split(",", -1)) {
            int colon = limit.lastIndexOf(':');
            if (colon < 0) {
                throw refused("invalid input for limited urls");
            }
            if (limit.substring(0, colon).isBlank()) {
                throw refused("url can not be empty, url: " + limit.substring(0, colon));
            }
            int status = integer(Switches.LIMITED_URLS, limit.substring(colon + 1));
            if (status < 200 || status > 599) {
                throw refused("illegal normal status code: " + status);
            }
        }
        return new Setting(Switches.LIMITED_URLS, value);
    }

    private static String bounded(String entry, String value) {
        if (value.length() > TEXT_MAX) {
            throw refused(entry + ": " + value.length() + " characters (expected: at most " + TEXT_MAX + ")");
        }
        return value;
    }

    private static RegistryException refused(String text) {
        return new RegistryException(ErrorCode.INVALID_PARAMETER, text);
    }

    private static int integer(String name, String text) {
        return Param.integer(name, "").valueOf(text);
    }

    private static long longInteger(String name, String text) {
        return Param.longInteger(name, "").valueOf(text);
    }

    private static float decimal(String name, String text) {
        return Param.decimal(name, "").valueOf(text).floatValue();
    }

    private static boolean bool(String name, String text) {
        return Param.bool(name, "").valueOf(text);
    }
}
