package io.registry.server.settings;

import io.registry.api.text.TypedText;
import java.io.File;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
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

    /**
     * The variables that only a server of Nacos reads; the start script has the same list. Others with that prefix also
     * serve clients, or come from Kubernetes.
     */
    static final List<String> OF_A_SERVER = List.of(
            "NACOS_SERVERS",
            "NACOS_REPLICAS",
            "NACOS_APPLICATION_PORT",
            "NACOS_CONSOLE_PORT",
            "NACOS_DEPLOYMENT_TYPE",
            "NACOS_AUTH_ENABLE",
            "NACOS_AUTH_ADMIN_ENABLE",
            "NACOS_AUTH_CONSOLE_ENABLE",
            "NACOS_AUTH_SYSTEM_TYPE",
            "NACOS_AUTH_TOKEN",
            "NACOS_AUTH_TOKEN_EXPIRE_SECONDS",
            "NACOS_AUTH_IDENTITY_KEY",
            "NACOS_AUTH_IDENTITY_VALUE");

    /** In the image these show as well that a deployment was made for Nacos. */
    private static final List<String> OF_THE_IMAGE = List.of(
            "PREFER_HOST_MODE",
            "MEMBER_LIST",
            "FUNCTION_MODE",
            "EMBEDDED_STORAGE",
            "SPRING_DATASOURCE_PLATFORM",
            "NACOS_SERVER_IP");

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
     * @throws StartupException if a variable asks for what this server cannot do
     */
    static Translation translate(
            Map<String, String> variables, Function<String, @Nullable String> ours, Supplier<Machine> machines) {
        Translation nacos = new Translation(variables, ours);
        boolean inImage = nacos.peek("BASE_DIR").equals(HOME);
        boolean certain = OF_A_SERVER.stream().anyMatch(nacos::has);
        if (!certain && !inImage) {
            new NacosLoginSources(nacos, new NacosProperties(nacos, null)).translate();
            return nacos;
        }
        Machine machine = machines.get();
        if (!certain
                && OF_THE_IMAGE.stream().noneMatch(nacos::has)
                && !nacos.peek("MODE").matches("standalone|cluster")
                && !machine.has(NacosMembers.FILE)) {
            new NacosLoginSources(nacos, new NacosProperties(nacos, null)).translate();
            // The data stays where it is when the last variable of Nacos is replaced by a setting.
            if (machine.has(BESIDE_THEIRS)) {
                data(nacos, machine, Optional.empty());
            }
            return nacos;
        }
        checkFunctions(nacos);
        ports(nacos, inImage);
        NacosProperties properties = new NacosProperties(nacos, machine);
        if (inImage) {
            data(nacos, machine, database(nacos, properties));
        }
        boolean cluster = new NacosMembers(nacos, machine).translate(certain);
        new NacosLoginSources(nacos, properties).translate();
        new NacosAccess(nacos, properties).translate(cluster);
        PROPERTY_FILES.stream()
                .filter(machine::has)
                .forEach(file -> nacos.warn(
                        "not used: " + file + " of Nacos, except for its login (expected: settings of this server)"));
        return nacos;
    }

    private static void checkFunctions(Translation nacos) {
        if (!nacos.take("NACOS_DEPLOYMENT_TYPE").matches("|merged|server")) {
            throw nacos.refusal("NACOS_DEPLOYMENT_TYPE", "merged or server; every member serves the console itself");
        }
        if (nacos.take("FUNCTION_MODE").equals("ai")) {
            throw nacos.refusal("FUNCTION_MODE", "all, naming, config or microservice; there is no AI registry");
        }
        if (!nacos.take("SERVER_SERVLET_CONTEXTPATH").matches("|/nacos/?")) {
            throw nacos.refusal("SERVER_SERVLET_CONTEXTPATH", "/nacos, which members and the commands of the jar call");
        }
    }

    private static void ports(Translation nacos, boolean inImage) {
        nacos.copy("NACOS_APPLICATION_PORT", "server.port");
        nacos.copy("NACOS_CONSOLE_PORT", ProbeSettings.PORT);
        // The chart probes this port without naming it to the container.
        if (inImage
                && !nacos.isOurs(ProbeSettings.PORT)
                && !nacos.has("NACOS_CONSOLE_PORT")
                && !nacos.value("server.port").equals(CONSOLE_PORT)) {
            nacos.set(ProbeSettings.PORT, CONSOLE_PORT, "the default of NACOS_CONSOLE_PORT");
        }
        if (!nacos.value(ProbeSettings.PORT).isEmpty()) {
            nacos.copy("NACOS_CONSOLE_CONTEXTPATH", ProbeSettings.CONTEXT_PATH);
        }
    }

    /** Returns the variable or property that names a database outside the container. */
    private static Optional<String> database(Translation nacos, NacosProperties properties) {
        // Kubernetes sets the host, along with such a port, if the namespace has a service named mysql.
        boolean linked = nacos.names().anyMatch(name -> name.matches("MYSQL_PORT_\\d+_TCP"));
        return Stream.of(
                        "spring.sql.init.platform",
                        "spring.datasource.platform",
                        "MYSQL_SERVICE_DB_NAME",
                        "db.url.0",
                        "db.url")
                .flatMap(name -> properties.find(name).stream())
                .filter(value -> !TypedText.unquoted(value.text()).matches("(?is)|derby|embedded|.*\\$\\{.*"))
                .map(Translation.Value::origin)
                .findFirst()
                .or(() -> Optional.of("MYSQL_SERVICE_HOST").filter(name -> !linked && !nacos.isBlank(name)));
    }

    /** The image itself sets our directory. It gives way only to a volume of Nacos, and only while it holds no data. */
    private static void data(Translation nacos, Machine machine, Optional<String> database) {
        if (!nacos.value(DATA_DIR).equals(OUR_DATA)) {
            String own = new File(nacos.value(DATA_DIR)).getAbsolutePath();
            if (database.isPresent() && machine.volume(own) != Machine.Volume.LASTING) {
                throw noVolume(database.get(), own);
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
                throw new StartupException(needed + ": cannot be written (expected: a directory " + BESIDE_THEIRS
                        + " that belongs to user 10001; in Kubernetes, fsGroup: 10001)");
            }
            nacos.set(DATA_DIR, machine.path(BESIDE_THEIRS).toString(), "the volume " + THEIR_DATA);
        }
        if ((moves ? theirs : ours) != Machine.Volume.LASTING) {
            String place = moves ? THEIR_DATA : OUR_DATA;
            if (database.isPresent()) {
                throw noVolume(database.get(), place);
            }
            nacos.warn("the data in " + (moves ? BESIDE_THEIRS : OUR_DATA)
                    + " ends with this container or pod (expected: a lasting volume at " + place + ")");
        }
    }

    private static StartupException noVolume(String database, String place) {
        return new StartupException(database + ": names a database, but this server uses none, and its data would end"
                + " with this container or pod (expected: a lasting volume at " + place + ", such as a named volume or"
                + " a PersistentVolumeClaim; for a trial, no setting that names a database)\n"
                + "    If an earlier container has data, take a backup before you replace it, and restore that.");
    }
}
