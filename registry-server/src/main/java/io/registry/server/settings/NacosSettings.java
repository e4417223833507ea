package io.registry.server.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Warns about the environment variables and properties of Nacos, that have no effect, and names the setting of this
 * server. No value is shown: many are secrets, and their names do not say so.
 */
final class NacosSettings {

    /** The pattern matches whole names in upper case, with underscores for dots and dashes. */
    private record Row(Pattern names, String expected) {

        Row(String names, String expected) {
            this(Pattern.compile(names), expected);
        }
    }

    /** The first match counts. */
    private static final List<Row> ROWS = List.of(
            new Row("NACOS_(CORE_)?AUTH_(ADMIN_|CONSOLE_)?ENABLED?", "registry.access.mode, required or open"),
            new Row("NACOS_(CORE_|PLUGIN_)?AUTH_.*TOKEN_EXPIRE_SECONDS", "registry.access.session-life"),
            new Row("NACOS_AUTH_TOKEN|NACOS_(CORE|PLUGIN)_AUTH_.*TOKEN_SECRET_KEY", "registry.access.token-keys"),
            new Row("NACOS_(CORE_)?AUTH_(SERVER_)?IDENTITY_(KEY|VALUE)", "registry.cluster.secret"),
            new Row(
                    "NACOS_(CORE_|PLUGIN_)?AUTH_((SYSTEM_)?TYPE|(PLUGIN_)?(LDAP|OIDC)_.*)",
                    "none, or a setting from docs/reference/login-sources.md"),
            new Row(
                    "MODE|NACOS_STANDALONE|NACOS_SERVERS|(NACOS_)?MEMBER_LIST",
                    "registry.cluster.members for a cluster; without it the server is standalone"),
            new Row(
                    "PREFER_HOST_MODE|NACOS_SERVER_IP|PREFERRED_NETWORKS|IGNORED_INTERFACES|USE_ONLY_SITE_INTERFACES"
                            + "|NACOS_INETUTILS_.*",
                    "server.address and registry.cluster.advertise"),
            new Row("SERVICE_NAME|DOMAIN_NAME", "registry.cluster.dns"),
            new Row("NACOS_REPLICAS", "registry.cluster.expect"),
            new Row("NACOS_(APPLICATION|SERVER|SERVER_MAIN)_PORT", "server.port"),
            new Row("NACOS_CONSOLE_(PORT|CONTEXTPATH)", "registry.probes.port; the console is on the HTTP port"),
            new Row("NACOS_NAMING_DNS_.*", "registry.dns.port, and registry.dns.domain=nacos for the same names"),
            new Row("NACOS_NAMING_PUSH_PUSHTASKDELAY", "registry.push.gather"),
            new Row("NACOS_NAMING_CLEAN_EMPTY_SERVICE_EXPIRED_TIME", "registry.empty-service.expire-after"),
            new Row("NACOS_NAMING_CLEAN_EXPIRED_METADATA_EXPIRED_TIME", "registry.override.incarnation-gap"),
            new Row("NACOS_REMOTE_SERVER_GRPC_SDK_MAX_INBOUND_MESSAGE_SIZE", "registry.limits.grpc-message"),
            new Row("NACOS_REMOTE_SERVER_RPC_TLS_.*", "registry.tls.grpc and its certificate"),
            new Row("NACOS_PROMETHEUS_METRICS_ENABLED", "registry.prometheus-sd.enabled"),
            new Row("JVM_XM[SXN]", "the start script, and no heap size in JAVA_OPTS"),
            new Row("JAVA_OPT|JAVA_OPT_EXT", "JAVA_OPTS for the start script, without flags of Java 8"),
            new Row(
                    "MYSQL_(SERVICE|DATABASE)_.*|DB_(POOL_.*|NUM|(URL|USER|PASSWORD)_\\d+)|EMBEDDED_STORAGE"
                            + "|SPRING_(DATASOURCE|SQL_INIT)_PLATFORM|NACOS_PLUGIN_DATASOURCE_?(DIALECT|DB)_.*",
                    "registry.data-dir; no database is needed, and its content comes only by the command import"),
            new Row(
                    "NACOS_(AUTH|AI|CORE|CONSOLE|NAMING|CONFIG|PLUGIN|REMOTE|SECURITY)_.*|FUNCTION_MODE|TOMCAT_ACCESSLOG_ENABLED"
                            + "|NACOS_(DEBUG|DEPLOYMENT_TYPE|EXT_PLUGIN_DIRS)|JVM_MM?S",
                    "none, or a setting from docs/reference/settings.md"));

    /** Other products use these variables too, so they count only beside one that is certainly meant for Nacos. */
    private static final Pattern AMBIGUOUS =
            Pattern.compile("MODE|SERVICE_NAME|DOMAIN_NAME|JVM_.*|JAVA_.*|MYSQL_.*|DB_.*");

    /** The names as given, with their sources. */
    private final Map<String, String> origins = new TreeMap<>();

    private boolean certain;

    /** Notes a variable or property if it is one of Nacos, and returns whether it is. */
    boolean note(String name, String value, String origin, boolean variable) {
        String key = key(name);
        // Not service.name and the like, which only its variables resemble.
        boolean property = !variable && name.contains(".") && key.matches("(NACOS|DB|SPRING)_.*");
        boolean known = ROWS.stream().anyMatch(row -> row.names().matcher(key).matches());
        if (!(variable ? known : property && (known || key.startsWith("NACOS_")))) {
            return false;
        }
        origins.putIfAbsent(name, origin);
        certain |= property
                || !AMBIGUOUS.matcher(key).matches()
                || (key.equals("MODE") && value.strip().matches("(?i)standalone|cluster"));
        return true;
    }

    /** Notes that the variables are meant for Nacos, and which of them have an effect. */
    void allBut(Set<String> used) {
        origins.keySet().removeAll(used);
        certain = true;
    }

    /** One line for all names from one source that have the same replacement. */
    List<String> warnings() {
        Map<String, Set<String>> namesByAdvice = new TreeMap<>();
        if (certain) {
            origins.forEach((name, origin) -> namesByAdvice
                    .computeIfAbsent(expected(name) + "; from " + origin, any -> new TreeSet<>())
                    .add(SecretText.upToSeparator(name)));
        }
        List<String> lines = new ArrayList<>();
        namesByAdvice.forEach((advice, names) ->
                lines.add("not used: " + String.join(", ", names) + " of Nacos (expected: " + advice + ")"));
        return lines;
    }

    private static String expected(String name) {
        return ROWS.stream()
                .filter(row -> row.names().matcher(key(name)).matches())
                .findFirst()
                .orElse(ROWS.get(ROWS.size() - 1))
                .expected();
    }

    private static String key(String name) {
        return name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
    }
}
