package io.registry.server.settings;

import io.registry.server.settings.NacosName.Sign;
import io.registry.server.settings.Translation.Value;
import java.io.File;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Translates the variables and files of Nacos's images into settings. A setting that the operator has given is left
 * alone. {@link NacosSettings} warns of what remains unused.
 */
final class NacosVariables {

    /** The image has it in {@code BASE_DIR}, as those of Nacos do. */
    static final String HOME = "/home/nacos";

    /** Files of Nacos's own properties. */
    static final List<String> PROPERTY_FILES =
            List.of(HOME + "/conf/application.properties", HOME + "/init.d/custom.properties");

    private static final String PORT = "server.port";
    private static final String DATA_DIR = "registry.data-dir";
    private static final String OUR_DATA = "/data";
    private static final String THEIR_DATA = HOME + "/data";
    private static final String BESIDE_THEIRS = THEIR_DATA + "/registry";
    private static final String CONSOLE_PORT = "8080";

    private NacosVariables() {}

    /**
     * Translates only the properties of LDAP and OIDC unless the variables are meant for a server of Nacos.
     *
     * @param ours returns what the operator has given for a setting of this server
     */
    static Translation translate(
            Map<String, String> variables, Function<String, @Nullable String> ours, Supplier<Machine> machines) {
        Translation nacos = new Translation(variables, ours);
        boolean inImage = nacos.peek("BASE_DIR").equals(HOME);
        boolean certain = NacosName.with(Sign.SERVER, Sign.SERVER_3)
                .map(NacosName::variable)
                .anyMatch(nacos::has);
        if (!certain && !inImage) {
            new NacosLoginSources(nacos, new NacosProperties(nacos, null)).translate();
            return nacos;
        }
        Machine machine = machines.get();
        if (!certain
                && NacosName.with(Sign.IMAGE).map(NacosName::variable).noneMatch(nacos::has)
                && !nacos.peek("MODE").matches("standalone|cluster")
                && !machine.has(NacosMembers.FILE)) {
            new NacosLoginSources(nacos, new NacosProperties(nacos, null)).translate();
            // The data stays where it is when the last variable of Nacos is replaced by a setting.
            if (machine.has(BESIDE_THEIRS)) {
                data(nacos, machine, Optional.empty());
            }
            return nacos;
        }
        NacosProperties properties = new NacosProperties(nacos, machine);
        checkFunctions(nacos);
        if (!nacos.isOurs(PORT)) {
            properties.take(NacosName.PORT).ifPresent(port -> nacos.offer(PORT, port));
        }
        console(nacos, properties, inImage);
        if (inImage) {
            data(nacos, machine, database(nacos, properties));
        }
        boolean cluster = new NacosMembers(nacos, machine).translate(certain);
        new NacosLoginSources(nacos, properties).translate();
        new NacosAccess(nacos, properties, inImage).translate(cluster);
        new NacosDns(nacos, properties).translate();
        PROPERTY_FILES.stream()
                .filter(machine::has)
                .forEach(file -> nacos.warn("not used: " + file
                        + " of Nacos, except for its logins, ports and DNS (expected: settings of this server)"));
        return nacos;
    }

    private static void checkFunctions(Translation nacos) {
        if (nacos.take("FUNCTION_MODE").equals("ai")) {
            nacos.refuse("FUNCTION_MODE", "all, naming, config or microservice; there is no AI registry");
        }
        if (!nacos.take("SERVER_SERVLET_CONTEXTPATH").matches("|/nacos/?")) {
            nacos.refuse("SERVER_SERVLET_CONTEXTPATH", "/nacos, which members and the commands of the jar call");
        }
    }

    /** Probes go to the port of Nacos 3's console. Outside a container, only the variable shows that any are sent. */
    private static void console(Translation nacos, NacosProperties properties, boolean inImage) {
        Optional<Value> type = properties.take(NacosName.DEPLOYMENT_TYPE);
        type.filter(value -> !value.text().matches("merged|server"))
                .ifPresent(value -> nacos.refuse(value, "merged or server; every member serves the console itself"));
        boolean hasConsole = type.filter(value -> value.text().equals("server")).isEmpty();
        if (!nacos.isOurs(ProbeSettings.PORT)
                && (nacos.has(NacosName.CONSOLE_PORT.variable()) || inImage && hasConsole)) {
            properties
                    .take(NacosName.CONSOLE_PORT)
                    .or(() -> defaultConsolePort(nacos, properties))
                    // Spring's values for no port, and for any.
                    .filter(port -> !port.text().matches("-1|0"))
                    .ifPresent(port -> nacos.offer(ProbeSettings.PORT, port));
        }
        if (!nacos.value(ProbeSettings.PORT).isEmpty() && !nacos.isOurs(ProbeSettings.CONTEXT_PATH)) {
            properties.take(NacosName.CONSOLE_PATH).ifPresent(path -> nacos.offer(ProbeSettings.CONTEXT_PATH, path));
        }
    }

    /** The chart probes this port without naming it to the container. */
    private static Optional<Value> defaultConsolePort(Translation nacos, NacosProperties properties) {
        // Nacos 3 would give this one port to both its server and its console.
        boolean nacos2 =
                properties.all(NacosName.PORT).anyMatch(port -> port.origin().startsWith(PORT + " in "));
        return properties.signOf3().isEmpty() || nacos2 || nacos.value(PORT).equals(CONSOLE_PORT)
                ? Optional.empty()
                : Optional.of(new Value(CONSOLE_PORT, "the default of " + NacosName.CONSOLE_PORT.variable()));
    }

    /** Returns the variable or property that names a database outside the container. A dialect decides alone. */
    private static Optional<String> database(Translation nacos, NacosProperties properties) {
        List<Value> dialects = properties
                .all(NacosName.DIALECT)
                .filter(NacosVariables::isFilled)
                .toList();
        if (!dialects.isEmpty()) {
            return dialects.stream()
                    .filter(dialect -> !dialect.text().matches("(?i)derby|h2|embedded"))
                    .map(Value::origin)
                    .findFirst();
        }
        // Kubernetes sets the host, along with such a port, if the namespace has a service named mysql.
        boolean linked = nacos.names().anyMatch(name -> name.matches("MYSQL_PORT_\\d+_TCP"));
        return properties
                .all(NacosName.DATABASE)
                .filter(NacosVariables::isFilled)
                .map(Value::origin)
                .findFirst()
                .or(() -> Optional.of("MYSQL_SERVICE_HOST").filter(name -> !linked && !nacos.isBlank(name)));
    }

    /** Without their variables, the files of Nacos's images leave a placeholder, or a URL without a host. */
    private static boolean isFilled(Value value) {
        return !value.text().matches("(?s).*\\$\\{.*|jdbc:\\w+://:.*");
    }

    /** The image itself sets our directory. It gives way only to a volume of Nacos, and only while it holds no data. */
    private static void data(Translation nacos, Machine machine, Optional<String> database) {
        if (!nacos.value(DATA_DIR).equals(OUR_DATA)) {
            String own = new File(nacos.value(DATA_DIR)).getAbsolutePath();
            if (database.isPresent() && machine.volume(own) != Machine.Volume.LASTING) {
                nacos.refuse(noVolume(database.get(), own));
            }
            return;
        }
        Machine.Volume theirs = machine.volume(THEIR_DATA);
        Machine.Volume ours = machine.volume(OUR_DATA);
        boolean moves = theirs != Machine.Volume.NONE
                && !machine.has(OUR_DATA + "/raft")
                && (ours != Machine.Volume.LASTING || machine.has(BESIDE_THEIRS));
        if (moves) {
            String needed = machine.has(BESIDE_THEIRS) ? BESIDE_THEIRS : THEIR_DATA;
            if (!Files.isWritable(machine.path(needed))) {
                nacos.refuse(needed + ": cannot be written (expected: a directory " + BESIDE_THEIRS
                        + " that belongs to user 10001; in Kubernetes, fsGroup: 10001)");
            }
            nacos.set(DATA_DIR, machine.path(BESIDE_THEIRS).toString(), "the volume " + THEIR_DATA);
        }
        if ((moves ? theirs : ours) != Machine.Volume.LASTING) {
            String place = moves ? THEIR_DATA : OUR_DATA;
            if (database.isPresent()) {
                nacos.refuse(noVolume(database.get(), place));
            }
            nacos.warn("the data in " + (moves ? BESIDE_THEIRS : OUR_DATA)
                    + " ends with this container or pod (expected: a lasting volume at " + place + ")");
        }
    }

    private static String noVolume(String database, String place) {
        return database + ": names a database, but this server uses none, and its data would end"
                + " with this container or pod (expected: a lasting volume at " + place + ", such as a named volume or"
                + " a PersistentVolumeClaim; for a trial, no setting that names a database)\n"
                + "    If an earlier container has data, take a backup before you replace it, and restore that.";
    }
}
