package io.registry.server.cli.shell;

import io.registry.api.text.SavedText;
import io.registry.server.remote.Credentials;
import io.registry.server.remote.Endpoint;
import io.registry.server.remote.RemoteServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say which server a command calls, and as whom. */
public final class ServerOptions {

    /** Pipelines often have REGISTRY_USER and the like for a container registry, whose login is not ours. */
    public static final String VARIABLES = "REGISTRY_CLI_";

    public static final String SERVER = VARIABLES + "SERVER";
    public static final String TOKEN = VARIABLES + "TOKEN";
    public static final String PASSWORD = VARIABLES + "PASSWORD";
    public static final String ADMIN_PASSWORD = "REGISTRY_ACCESS_ADMIN_PASSWORD";
    private static final String USER = VARIABLES + "USER";
    private static final String CA_FILE = VARIABLES + "CA_FILE";

    /** Fits the longest text of Nacos, 10 MB, in JSON. Longer lists are read in pages. */
    public static final int RESPONSE_BYTES_MAX = 32 << 20;

    private static final Duration ANSWER_MAX = Duration.ofSeconds(15);

    @Option(
            names = "--server",
            paramLabel = "ADDRESS",
            description = "HOST:PORT or a URL; several with commas between them. Default: $" + SERVER
                    + ", or 127.0.0.1:8848.")
    private String server = "";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Default: $" + USER + ", or nacos. The password is in $" + PASSWORD + " or $" + ADMIN_PASSWORD
                    + ", or asked for.")
    private String user = "";

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "An API token. Default: $" + TOKEN + ", which other users of the machine cannot see.")
    private String token = "";

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description = "The certificates to trust, as PEM. Default: $" + CA_FILE + ", or the JVM's.")
    private Path caFile = Path.of("");

    /** Calls with the token or password that is set, or else anonymously until that is denied. */
    public RemoteServer connect(Terminal terminal) throws UsageError, IOException {
        return connect(terminal, false);
    }

    /** A change in a namespace, or its review, must not fall back to the default server or namespace by accident. */
    public RemoteServer connectToChange(Terminal terminal, NamespaceOption namespace) throws UsageError, IOException {
        namespace.refuseEmpty(terminal);
        return connectToChange(terminal);
    }

    public RemoteServer connectToChange(Terminal terminal) throws UsageError, IOException {
        terminal.refuseEmpty(server, SERVER, "HOST:PORT or a URL");
        return connect(terminal);
    }

    /** Returns a command that goes to the same server and namespace from any shell. It has no secret. */
    public String command(Terminal terminal, NamespaceOption namespace, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("-n", namespace.get(terminal)));
        return command(terminal, all.toArray(String[]::new));
    }

    public String command(Terminal terminal, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of(
                "--server", terminal.setting(server, SERVER, "127.0.0.1:8848").replaceFirst("[?#].*", "")));
        if (!authorities(terminal).isEmpty()) {
            all.addAll(List.of("--ca-file", authorities(terminal)));
        }
        if (!user.isEmpty()) {
            all.addAll(List.of("--user", user));
        }
        return "registry "
                + String.join(" ", all.stream().map(ServerOptions::quoted).toList());
    }

    private static String quoted(String word) {
        if (word.matches("[\\p{L}\\p{N}_./:=+-]+")) {
            return word;
        }
        return Terminal.WINDOWS ? '"' + word + '"' : "'" + word.replace("'", "'\\''") + "'";
    }

    /** For calls that need a login in every access mode, so that no denial is recorded first. */
    public RemoteServer logIn(Terminal terminal) throws UsageError, IOException {
        return connect(terminal, true);
    }

    private RemoteServer connect(Terminal terminal, boolean needsLogin) throws UsageError, IOException {
        RemoteServer anonymous = RemoteServer.assumed(endpoint(terminal, ANSWER_MAX));
        Credentials bearer = token(terminal);
        if (bearer != null) {
            return anonymous.as(bearer);
        }
        String name = user(terminal);
        String variable = passwordVariable(terminal);
        return anonymous.as(new Passwords(
                terminal, name, needsLogin ? Passwords.read(terminal, variable, name) : terminal.variable(variable)));
    }

    public String user(Terminal terminal) throws UsageError {
        String name = terminal.setting(user, USER, "nacos");
        if (name.contains(":")) {
            throw new UsageError("--user: contains a colon (expected: a name, and the password in " + PASSWORD + ")");
        }
        return name;
    }

    public static String passwordVariable(Terminal terminal) {
        return terminal.variable(PASSWORD).isEmpty()
                        && !terminal.variable(ADMIN_PASSWORD).isEmpty()
                ? ADMIN_PASSWORD
                : PASSWORD;
    }

    /** Returns null if there is none. {@code --user} wins over a token in the environment. */
    public @Nullable Credentials token(Terminal terminal) throws UsageError {
        if (!user.isEmpty() && !token.isEmpty()) {
            throw new UsageError("--user: has no effect (expected: only without --token)");
        }
        String value = user.isEmpty() ? terminal.setting(token, TOKEN, "") : "";
        if (!value.isEmpty() && !Credentials.TOKEN.matcher(value).matches()) {
            throw new UsageError(
                    (token.isEmpty() ? TOKEN : "--token") + ": malformed (expected: printable ASCII without spaces)");
        }
        return value.isEmpty() ? null : () -> "Bearer " + value;
    }

    /** With a CA file every address uses TLS, so that a forgotten scheme sends no login in the clear. */
    public List<URI> addresses(Terminal terminal) throws UsageError {
        String source = server.isEmpty() ? SERVER : "--server";
        String list = terminal.setting(server, SERVER, "127.0.0.1:8848");
        boolean tls = !authorities(terminal).isEmpty();
        List<URI> addresses = new ArrayList<>();
        // A login or a query may hold a secret with commas.
        for (String each : list.contains("@")
                ? new String[] {list}
                : list.replaceFirst("[?#].*", "").split(",", -1)) {
            String address = tls && !each.contains("://") ? "https://" + each.strip() : each.strip();
            URI url = ServerUrl.parse(source, address, "--user", PASSWORD);
            if (tls && !usesTls(url)) {
                throw new UsageError(source + ": " + address + " (expected: https, since a CA file is named)");
            }
            addresses.add(url);
        }
        return addresses;
    }

    public Endpoint endpoint(Terminal terminal, Duration timeout) throws UsageError, IOException {
        List<URI> addresses = addresses(terminal);
        HttpClient.Builder http = Endpoint.http(addresses.stream().anyMatch(ServerOptions::usesTls));
        if (!authorities(terminal).isEmpty()) {
            http.sslContext(trusting(Path.of(authorities(terminal))));
        }
        return new Endpoint(http.build(), addresses, timeout, RESPONSE_BYTES_MAX);
    }

    public static boolean usesTls(URI url) {
        return url.getScheme().equals("https");
    }

    private String authorities(Terminal terminal) {
        return terminal.setting(caFile.toString(), CA_FILE, "");
    }

    /** The client library's contexts would also load gRPC and Netty. */
    private static SSLContext trusting(Path file) throws IOException {
        byte[] pem = SavedText.plain(Files.readAllBytes(file)).getBytes(StandardCharsets.UTF_8);
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate each :
                    CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem))) {
                store.setCertificateEntry(Integer.toString(store.size()), each);
            }
            if (store.size() == 0) {
                throw new CommandFailure(file + ": empty (expected: certificates as PEM)");
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new CommandFailure(file + ": " + e.getMessage() + " (expected: certificates as PEM)");
        }
    }
}
