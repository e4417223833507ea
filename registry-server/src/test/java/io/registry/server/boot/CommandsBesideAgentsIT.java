package io.registry.server.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Ports;
import io.registry.server.testkit.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command runs with the variables of its server, as it does in the server's container. */
@Tag("delivery")
class CommandsBesideAgentsIT {

    @Test
    void aCommandLeavesTheServerItsPortsAndKeepsOtherOptions(@TempDir Path directory)
            throws IOException, InterruptedException {
        int debugger = Ports.free();
        String jmx = "port=" + Ports.free() + " host=127.0.0.1 authenticate=false ssl=false";
        String[] variables = {
            "JAVA_TOOL_OPTIONS=-Djavax.net.ssl.trustStorePassword=\"a  b\""
                    + (" " + jmx).replace(" ", " -Dcom.sun.management.jmxremote."),
            "JDK_JAVA_OPTIONS='-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:" + debugger
                    + "' '-Dsecond=c d' -XshowSettings:properties",
            "_JAVA_OPTIONS=-Xlog:gc -Dthird='e f'"
        };
        try (TestServer server = TestServer.prepare(Ports.free(), 256, "").withEnvironment(variables)) {
            server.restart();
            assertThat(server.log()).contains("dt_socket at address: " + debugger, "[gc]");
            server.http()
                    .form("dataId", "a", "group", "G", "content", "text")
                    .post("/v1/cs/configs")
                    .ok();
            Path errors = directory.resolve("errors");
            ProcessBuilder builder = new ProcessBuilder("env").redirectError(errors.toFile());
            builder.environment().put("REGISTRY_CLI_PASSWORD", Administrator.PASSWORD);
            builder.command().addAll(List.of(variables));
            builder.command().addAll(TestServer.script(256));
            builder.command().addAll(List.of("config", "get", "G/a", "--server=" + server.address()));

            Process command = builder.start();
            String output = new String(command.getInputStream().readAllBytes(), UTF_8);

            assertThat(command.waitFor()).as(Files.readString(errors)).isZero();
            assertThat(output).isEqualTo("text");
            assertThat(errors).content().contains("trustStorePassword = a  b", "second = c d", "third = e f");
        }
    }
}
