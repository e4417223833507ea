package io.registry.server.boot;

import io.registry.server.cli.Commands;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.cli.shell.Terminal;
import io.registry.server.remote.Endpoint;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Runs the usual commands, so that the start script can archive their classes. They call a stand-in, since a server would
 * cost a host that only runs commands ten times as much.
 */
public final class CommandTraining {

    private static final List<String> COMMANDS = List.of(
            "status",
            "services",
            "services --json",
            "instances a",
            "drain 127.0.0.1 --wait",
            "undrain 127.0.0.1",
            "config list",
            "config get a.yaml",
            "config put a.yaml --text=b:",
            "context list",
            "help");

    /** Has what any of the commands needs. */
    private static final String DATA = """
            {"totalCount":1,"pageItems":[{"groupName":"g","dataId":"a.yaml","modifyTime":1}],"instances":1,"content":"a: 1",\
            "md5":"0","members":[{"address":"a"}],"verdict":{"confirmed":true}}""";

    private static final String LENGTH = "Content-Length: ";

    private CommandTraining() {}

    public static void main(String[] args) throws IOException {
        run(Path.of(System.getProperty("java.io.tmpdir")));
        // The launcher loads the types of all public methods while it looks for the main one.
        var unused = RegistryServer.class.getMethods();
        RegistryServer.main(new String[] {"--version"});
    }

    /** Fails with the output of the first command that does. {@code config} keeps them from the user's contexts. */
    static void run(Path config) throws IOException {
        try (ServerSocket port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            inBackground(() -> accept(port));
            Map<String, String> environment = Map.of(
                    ServerOptions.SERVER,
                    "127.0.0.1:" + port.getLocalPort(),
                    ServerOptions.PASSWORD,
                    "training",
                    "XDG_CONFIG_HOME",
                    config.toString());
            for (String command : COMMANDS) {
                ByteArrayOutputStream printed = new ByteArrayOutputStream();
                PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
                Terminal terminal = new Terminal(InputStream.nullInputStream(), out, out, environment, Set.of());
                if (Commands.run(command.split(" ", -1), terminal) != 0) {
                    throw new IOException(command + ": " + printed.toString(StandardCharsets.UTF_8));
                }
            }
            // Loads the ciphers and the trust store.
            var unused = Endpoint.http(true).build();
        }
    }

    private static void inBackground(Runnable work) {
        NodeThreads.daemon("stand-in").newThread(work).start();
    }

    private static void accept(ServerSocket port) {
        try (Socket socket = port.accept()) {
            inBackground(() -> accept(port));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            for (String head = in.readLine(); head != null; head = in.readLine()) {
                int length = 0;
                for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
                    if (line.startsWith(LENGTH)) {
                        length = Integer.parseInt(line.substring(LENGTH.length()));
                    }
                }
                var unused = in.skip(length);
                String body = "{\"code\":0,\"data\":" + (head.contains("/problems") ? "[]" : DATA) + "}";
                String answer = "HTTP/1.1 200 \r\n" + LENGTH + body.length() + "\r\n\r\n" + body;
                socket.getOutputStream().write(answer.getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException e) {
            // The training has ended, or its command reports the failure.
        }
    }
}
