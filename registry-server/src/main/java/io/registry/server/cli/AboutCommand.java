package io.registry.server.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Properties;
import java.util.Set;

/** Prints the help or the version. */
public final class AboutCommand {

    static final String USAGE = """
            usage: registry [--SETTING=VALUE]...               Runs a server until Ctrl-C or SIGTERM.
                   registry [OPTION]... COMMAND [ARGUMENT]...  Runs a command.
                   registry help [COMMAND]                     Lists the commands, or explains one.
            """;

    private static final String EXAMPLES = """
            Examples:
              registry                               Starts a server at http://127.0.0.1:8848/.
              registry -n dev services               Lists the services of the namespace dev.
              registry config put app.yaml app.yaml  Publishes a file as a configuration entry.

            """;

    private static final String SETTINGS = """

            Common settings of a server, with their defaults:
              --server.port=8848            The HTTP port. The gRPC port is 1000 higher.
              --server.address=127.0.0.1    The address to listen on. Use 0.0.0.0 for all interfaces.
              --registry.data-dir=./data    The directory in which the server stores its data.
              --registry.cluster.members=   All members of a cluster, as HOST:PORT,HOST:PORT,...

            A setting can also be an environment variable (SERVER_PORT=8848) or a line of
            application.properties. docs/reference/settings.md lists them all.""";

    static final Set<String> HELP_FLAGS = Set.of("--help", "-h", "-?");
    private static final Set<String> VERSION_FLAGS = Set.of("--version", "-V");
    private static final String BUILD = "/META-INF/maven/io.registry/registry-server/pom.properties";

    private AboutCommand() {}

    /** Returns whether any argument asks for the help or the version. */
    static boolean isMeant(String[] args) {
        return asksFor(HELP_FLAGS, args) || asksFor(VERSION_FLAGS, args);
    }

    public static String answer(String[] args) {
        return asksFor(HELP_FLAGS, args) ? help() : versionLine();
    }

    static String help() {
        return EXAMPLES + USAGE + Commands.list() + "\nThe server and the login, before or after the command:\n"
                + Commands.connectionHelp().optionList() + SETTINGS;
    }

    private static String versionLine() {
        return "registry-server " + version();
    }

    private static boolean asksFor(Set<String> flags, String[] args) {
        return Arrays.stream(args).anyMatch(flags::contains);
    }

    /** Returns the version that the build has written into the jar. */
    public static String version() {
        Properties build = new Properties();
        try (InputStream in = AboutCommand.class.getResourceAsStream(BUILD)) {
            if (in != null) {
                build.load(in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return build.getProperty("version", "of classes that are in no jar");
    }
}
