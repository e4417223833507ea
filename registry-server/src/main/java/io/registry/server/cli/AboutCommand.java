package io.registry.server.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Properties;
import java.util.Set;

/** Prints the help or the version. */
public final class AboutCommand {

    private static final String HELP = """
            usage: registry [--SETTING=VALUE]...
            Starts a service registry that clients of Nacos can use, until it is ended by Ctrl-C or SIGTERM.

              --server.port=8848            the HTTP port; that for gRPC is 1000 higher
              --server.address=127.0.0.1    the address to be reached at; 0.0.0.0 for every one of this machine
              --registry.data-dir=./data    what the node keeps
              --registry.cluster.members=   host:port,host:port,... of all members of a cluster

            docs/reference/settings.md lists all settings. Each may be an environment variable, too (SERVER_PORT=8848),
            or a line of application.properties in the working directory.

            usage: registry COMMAND [--help] [ARGUMENT]...
            """;

    private static final Set<String> HELP_FLAGS = Set.of("--help", "-h", "-?");
    private static final Set<String> VERSION_FLAGS = Set.of("--version", "-V");
    private static final String BUILD = "/META-INF/maven/io.registry/registry-server/pom.properties";

    private AboutCommand() {}

    /** Returns whether any argument asks for the help or the version. */
    static boolean isMeant(String[] args) {
        return asksFor(HELP_FLAGS, args) || asksFor(VERSION_FLAGS, args);
    }

    public static String answer(String[] args) {
        return asksFor(HELP_FLAGS, args) ? HELP + Commands.list().stripTrailing() : versionLine();
    }

    static String versionLine() {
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
