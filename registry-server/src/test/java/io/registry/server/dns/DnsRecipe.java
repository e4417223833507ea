package io.registry.server.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.server.testkit.Ports;
import io.registry.server.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The recipes of {@code docs/dns.md} with their real programs, which listen and ask on loopback only. */
enum DnsRecipe {
    NGINX("nginx", "nginx", "-p . -e stderr -c"),
    HAPROXY("HAProxy", "haproxy", "-db -n 200 -f"),
    COREDNS("CoreDNS", "coredns", "-conf"),
    DNSMASQ("dnsmasq", "dnsmasq", "--no-daemon -C"),
    UNBOUND("unbound", "unbound", "-d -c");

    private static final Pattern MEMBER = Pattern.compile("10\\.0\\.0\\.([123])([:#@])8600");

    /** This unbound is strict: it asks for each parent of a name first, and mixes the case of the letters. */
    private static final String UNBOUND_SERVER = """
            server:
                interface: 127.0.0.1@%d
                outgoing-interface: 127.0.0.1
                do-ip6: no
                local-zone: "." refuse
                local-zone: "registry.internal." transparent
                module-config: "iterator"
                qname-minimisation-strict: yes
                use-caps-for-id: yes
                username: ""
                chroot: ""
                pidfile: ""
                use-syslog: no
            # In place of the root servers.
            stub-zone:
                name: "."
                stub-addr: 127.0.0.1@%1$d
            """;

    /** A program that listens on a port of 127.0.0.1. */
    record Running(DnsRecipe recipe, int port, Process process, Path log) implements AutoCloseable {

        void assertAlive() {
            assertThat(process).as("%s, whose log is %s", recipe, log).matches(Process::isAlive);
        }

        @Override
        public void close() {
            process.destroy();
            process.onExit().join();
        }
    }

    private final String heading;
    private final String command;

    /** The path of the configuration follows them. */
    private final String arguments;

    DnsRecipe(String heading, String command, String arguments) {
        this.heading = heading;
        this.command = command;
        this.arguments = arguments;
    }

    boolean isProxy() {
        return this == NGINX || this == HAPROXY;
    }

    /** Skips the test if the program is missing or too old. */
    Program program() {
        Program program = Program.assume(command);
        if (this == NGINX) {
            String version = program.output("-v").replaceFirst("(?s).*?/([0-9.]+).*", "$1");
            int[] numbers = Stream.of(version.split("\\.", -1))
                    .mapToInt(Integer::parseInt)
                    .toArray();
            assumeTrue(
                    Arrays.compare(numbers, new int[] {1, 27, 3}) >= 0, "nginx " + version + " is older than 1.27.3");
        }
        return program;
    }

    /** Starts the program in a new directory below {@code parent}, for three members and the service of a proxy. */
    Running start(Path parent, List<String> hosts, int dnsPort, String service) throws IOException {
        int port = Ports.free();
        String page = Files.readString(Path.of("..", "docs", "dns.md"));
        String printed = page.substring(page.indexOf("### " + heading + "\n")).split("```(text)?\n", 3)[1];
        String recipe = MEMBER.matcher(printed)
                .replaceAll(found -> hosts.get(Integer.parseInt(found.group(1)) - 1) + found.group(2) + dnsPort)
                .replace(":8000", ":" + port)
                .replace("orders.registry", service + ".registry");
        assertThat(recipe).as("only loopback addresses").doesNotContainPattern("\\b(?!127\\.)\\d+(\\.\\d+){3}");
        Path directory = Files.createTempDirectory(parent, command).toAbsolutePath();
        Path config = Files.writeString(directory.resolve("config"), complete(recipe, port));
        Path log = directory.resolve("log");
        ProcessBuilder builder = program().with(arguments.split(" ", -1));
        builder.command().add(config.toString());
        return new Running(
                this,
                port,
                builder.directory(directory.toFile())
                        .redirectOutput(log.toFile())
                        .start(),
                log);
    }

    private String complete(String recipe, int port) {
        return switch (this) {
            case NGINX -> {
                String paths = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                        .map(kind -> kind + "_temp_path " + kind + ";")
                        .collect(Collectors.joining(" "));
                // Started by root, nginx would look for the group "nobody", which Debian lacks. Others get a warning.
                yield "user root; daemon off; pid pid; events {} http { access_log off; " + paths + "\n" + recipe + "}";
            }
            case HAPROXY -> recipe;
            case COREDNS -> recipe.replaceFirst(" \\{", ":" + port + " {\n bind 127.0.0.1");
            case DNSMASQ ->
                "no-resolv\nno-hosts\nbind-interfaces\nlisten-address=127.0.0.1\nport=" + port + "\n" + recipe;
            case UNBOUND -> UNBOUND_SERVER.formatted(port) + recipe;
        };
    }
}
