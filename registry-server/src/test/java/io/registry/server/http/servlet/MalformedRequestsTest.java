package io.registry.server.http.servlet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.startup.Tomcat;
import org.apache.coyote.http11.Http11NioProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MalformedRequestsTest {

    @Test
    void aValidRequestThatMeetsAStopGets503(@TempDir Path directory) throws Exception {
        AtomicInteger checks = new AtomicInteger();
        // Tomcat checks before and after it reads the request line. The stop begins in between.
        Http11NioProtocol protocol = new Http11NioProtocol() {
            @Override
            public boolean isPaused() {
                return checks.incrementAndGet() > 1;
            }
        };
        protocol.setAddress(InetAddress.getLoopbackAddress());
        Connector connector = new Connector(protocol);
        protocol.setPort(0);
        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir(directory.toString());
        tomcat.setConnector(connector);
        tomcat.addContext("", null);
        tomcat.getEngine().getPipeline().addValve(new MalformedRequests());
        tomcat.start();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), connector.getLocalPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(ISO_8859_1));

            assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1))
                    .startsWith("HTTP/1.1 503")
                    .contains("server is stopping, please try again later!");
        } finally {
            tomcat.stop();
            tomcat.destroy();
        }
    }
}
