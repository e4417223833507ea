package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.grpc.TlsServerCredentials;
import io.registry.benchmark.FaultyServer.Fault;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command against a server that demands TLS on both ports, and gives each login another token. */
class SecuredServerTest {

    private static final String PASSWORD = "of-the-test";

    @Test
    void eachApplicationLogsInOverTlsAndSendsItsOwnToken(@TempDir Path directory) throws Exception {
        Path certificate = directory.resolve("server.pem");
        KeyManager[] keys = selfSigned(certificate);
        HttpsServer logins = logins(keys);
        try (FaultyServer server = FaultyServer.beside(
                logins,
                Fault.CONSTANT_LISTS,
                TlsServerCredentials.newBuilder().keyManager(keys).build())) {
            Outcome outcome = Outcome.of("--scenarios memory --warm-up 0 --apps 10 --services 1 --follows 1"
                    + " --idle-seconds 1 --login faulty=a:b --login-each faulty --tls faulty=" + certificate + " "
                    + server.argument());

            assertThat(outcome.exitCode()).as(outcome.err()).isZero();
            for (int token = 1; token <= 10; token++) {
                assertThat(server.count("InstanceRequest with " + token)).isEqualTo(1);
            }
        } finally {
            logins.stop(0);
        }
    }

    private static HttpsServer logins(KeyManager[] keys) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, null, null);
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        AtomicInteger tokens = new AtomicInteger();
        server.createContext("/nacos/v1/auth/users/login", exchange -> {
            try (exchange) {
                String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                byte[] json = ("{\"accessToken\":\"" + tokens.getAndIncrement() + "\"}").getBytes(UTF_8);
                exchange.sendResponseHeaders(form.equals("username=a&password=b") ? 200 : 403, json.length);
                exchange.getResponseBody().write(json);
            }
        });
        return server;
    }

    private static KeyManager[] selfSigned(Path certificate) throws Exception {
        Path file = certificate.resolveSibling("keys.p12");
        ProcessBuilder keytool = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", file.toString());
        String options = "-genkeypair -alias server -keyalg EC -dname CN=server -ext san=ip:127.0.0.1 -storepass ";
        keytool.command().addAll(List.of((options + PASSWORD).split(" ", -1)));
        Process process = keytool.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();

        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        String encoded = Base64.getMimeEncoder()
                .encodeToString(store.getCertificate("server").getEncoded());
        Files.writeString(certificate, "-----BEGIN CERTIFICATE-----\n" + encoded + "\n-----END CERTIFICATE-----\n");
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD.toCharArray());
        return keys.getKeyManagers();
    }
}
