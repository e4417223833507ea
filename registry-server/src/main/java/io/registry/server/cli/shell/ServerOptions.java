package io.registry.server.cli.shell;

import io.registry.api.model.ServiceKey;
import io.registry.api.text.SavedText;
import io.registry.server.remote.Credentials;
import io.registry.server.remote.Endpoint;
import io.registry.server.remote.Json;
import io.registry.server.remote.ProxyVariables;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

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
    private static final String CONTEXT = VARIABLES + "CONTEXT";

    public static final List<String> OVER_CONTEXTS = List.of(SERVER, CONTEXT, NamespaceOption.VARIABLE);
    public static final String ADDRESSES = "HOST:PORT or a URL; several with commas between them.";

    /** Fits the longest text of Nacos, 10 MB, in JSON. Longer lists are read in pages. */
    public static final int RESPONSE_BYTES_MAX = 32 << 20;

    private static final Duration ANSWER_MAX = Duration.ofSeconds(15);

    @Option(
            names = "--server",
            paramLabel = "ADDRESS",
            description = ADDRESSES + " Default: $" + SERVER + ", that of the context, or 127.0.0.1:8848.")
    private String server = "";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Default: $" + USER + ", the one who has logged in, or nacos. The password is in $" + PASSWORD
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

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "A named server and namespace. Default: $" + CONTEXT + ", or the one in use.")
    private String context = "";

    /**
     * Returns the terminal with the values of the context as variables, so that nothing else needs to know of contexts.
     * The server comes from an option, or else from a variable, or else from the context in use. If an option leads
     * away from the server that the variables name, their password and token stay behind.
     */
    public Terminal inContext(Terminal terminal) throws UsageError, IOException {
        Map<String, String> variables = new HashMap<>(terminal.environment());
        variables.remove(CONTEXT);
        if (!context.isEmpty() || !server.isEmpty()) {
            leaveOtherServer(terminal, variables);
        } else if (variables.containsKey(SERVER) && !terminal.variable(CONTEXT).isEmpty()) {
            throw new UsageError(
                    SERVER + " and " + CONTEXT + ": both are set (expected: one of them, or --server or --context)");
        }
        if (!context.isEmpty() || (server.isEmpty() && !variables.containsKey(SERVER))) {
            terminal.refuseEmpty(context, CONTEXT, "the name of a context");
            ContextFile file = ContextFile.read(terminal);
            String name = terminal.setting(context, CONTEXT, file.current());
            if (!name.isEmpty()) {
                JsonNode values = file.context(context.isEmpty() ? CONTEXT : "--context", name);
                BiConsumer<String, String> set = context.isEmpty() ? variables::putIfAbsent : variables::put;
                set.accept(SERVER, Json.text(values, "server"));
                set.accept(NamespaceOption.VARIABLE, values.path("namespaceId").asString(ServiceKey.DEFAULT_NAMESPACE));
                if (!Json.text(values, "caFile").isEmpty()) {
                    set.accept(CA_FILE, Json.text(values, "caFile"));
                }
                set.accept(CONTEXT, server.isEmpty() ? name : "");
            }
        }
        return new Terminal(terminal.in(), terminal.out(), terminal.err(), variables, terminal.attached());
    }

    /** Removes what belongs to the server that a variable names, unless the options name only addresses of that one. */
    private void leaveOtherServer(Terminal terminal, Map<String, String> variables) throws UsageError, IOException {
        String source = terminal.variable(SERVER).isBlank() ? CONTEXT : SERVER;
        String named = terminal.setting("", source, "");
        List<String> secrets = Stream.of(TOKEN, PASSWORD, ADMIN_PASSWORD)
                .filter(name -> !terminal.variable(name).isEmpty())
                .toList();
        if (named.isEmpty() || (secrets.isEmpty() && context.isEmpty())) {
            return;
        }
        String theirs = source.equals(SERVER)
                ? named
                : Json.text(ContextFile.read(terminal).contexts().path(named), "server");
        String target = server.isEmpty()
                ? Json.text(ContextFile.read(terminal).context("--context", context), "server")
                : server;
        if (places(theirs).containsAll(places(target))) {
            return;
        }
        for (String secret : secrets) {
            variables.remove(secret);
            terminal.note("not using " + secret + ", since " + source + " names another server");
        }
        if (!context.isEmpty()) {
            variables.keySet().removeAll(List.of(USER, CA_FILE));
        }
    }

    /** Returns the hosts with their ports and a proxy's prefix; none of a malformed list, which no command calls. */
    private static List<String> places(String list) {
        try {
            return addresses(SERVER, SavedText.stripBom(list), false).stream()
                    .map(URI::getRawSchemeSpecificPart)
                    .toList();
        } catch (UsageError e) {
            return List.of();
        }
    }

    /** Calls with the token or password that is set, or the remembered login, or else anonymously until that is denied. */
    public RemoteServer connect(Terminal terminal) throws UsageError, IOException {
        return connect(terminal, false, "");
    }

    /** A change in a namespace, or its review, must not fall back to the default server or namespace by accident. */
    public RemoteServer connectToChange(Terminal terminal, NamespaceOption namespace) throws UsageError, IOException {
        terminal.refuseEmpty(server, SERVER, "HOST:PORT or a URL");
        namespace.refuseEmpty(terminal);
        return connect(terminal, false, ", namespace " + namespace.get(terminal));
    }

    public RemoteServer connectToChange(Terminal terminal) throws UsageError, IOException {
        terminal.refuseEmpty(server, SERVER, "HOST:PORT or a URL");
        return connect(terminal);
    }

    /** For calls that need a login in every access mode, so that no denial is recorded first. */
    public RemoteServer logIn(Terminal terminal) throws UsageError, IOException {
        return connect(terminal, true, "");
    }

    public RemoteServer anonymous(Terminal terminal) throws UsageError, IOException {
        return RemoteServer.assumed(endpoint(terminal, ANSWER_MAX));
    }

    private RemoteServer connect(Terminal terminal, boolean needsLogin, String place) throws UsageError, IOException {
        Endpoint endpoint = endpoint(terminal, ANSWER_MAX);
        String named = terminal.variable(CONTEXT);
        endpoint.beforeFirstWrite(() -> terminal.note(
                "writing to " + server(terminal) + place + (named.isEmpty() ? "" : ", context " + named)));
        return RemoteServer.assumed(endpoint).as(credentials(terminal, needsLogin));
    }

    private Credentials credentials(Terminal terminal, boolean needsLogin) throws UsageError, IOException {
        Credentials bearer = token(terminal);
        if (bearer != null) {
            return bearer;
        }
        String variable = passwordVariable(terminal);
        // A server's own setting does not displace the login of a context that the command names.
        RememberedLogin login =
                terminal.variable(variable).isEmpty() || (variable.equals(ADMIN_PASSWORD) && !context.isEmpty())
                        ? ContextFile.read(terminal).login(addresses(terminal))
                        : null;
        String name = user(terminal, login);
        if (login != null && login.user().equals(name)) {
            return login.credentials(terminal, command(terminal, "login"));
        }
        return new Passwords(
                terminal, name, needsLogin ? Passwords.read(terminal, variable, name) : terminal.variable(variable));
    }

    /** Returns a command that goes to the same server and namespace from any shell. It has no secret. */
    public String command(Terminal terminal, NamespaceOption namespace, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("-n", namespace.get(terminal)));
        return command(terminal, all.toArray(String[]::new));
    }

    public String command(Terminal terminal, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        String named = terminal.variable(CONTEXT);
        all.addAll(named.isEmpty() ? List.of("--server", server(terminal)) : List.of("--context", named));
        if (!(named.isEmpty() ? authorities(terminal) : caFile.toString()).isEmpty()) {
            all.addAll(List.of("--ca-file", authorities(terminal)));
        }
        if (!user.isEmpty()) {
            all.addAll(List.of("--user", user));
        }
        return "registry "
                + String.join(" ", all.stream().map(ServerOptions::quoted).toList());
    }

    private static String quoted(String word) {
        // A batch file takes a comma for a space.
        if (word.matches(Terminal.WINDOWS ? "[\\w./:-]+" : "[\\w./:,-]+")) {
            return word;
        }
        return Terminal.WINDOWS ? '"' + word + '"' : "'" + word.replace("'", "'\\''") + "'";
    }

    /** Returns the addresses as they were given. Print them only once {@link #addresses} has accepted them. */
    public String server(Terminal terminal) {
        return withoutQuery(given(terminal));
    }

    private String given(Terminal terminal) {
        return terminal.setting(server, SERVER, "127.0.0.1:8848");
    }

    /** The query of a pasted URL may hold a token. */
    public static String withoutQuery(String addresses) {
        return addresses.replaceFirst("[?#].*", "");
    }

    /** Returns the user that is named, or else that of a login, or else the administrator. */
    public String user(Terminal terminal, @Nullable RememberedLogin login) throws UsageError {
        String name = terminal.setting(user, USER, login == null ? "nacos" : login.user());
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

    public List<URI> addresses(Terminal terminal) throws UsageError {
        return addresses(
                server.isEmpty() ? SERVER : "--server",
                given(terminal),
                !authorities(terminal).isEmpty());
    }

    /** With a CA file every address uses TLS, so that a forgotten scheme sends no login in the clear. */
    public static List<URI> addresses(String source, String list, boolean tls) throws UsageError {
        List<URI> addresses = new ArrayList<>();
        // A login or a query may hold a secret with commas.
        for (String each :
                list.contains("@") ? new String[] {list} : withoutQuery(list).split(",", -1)) {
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
        HttpClient.Builder http = http(terminal, addresses);
        if (!authorities(terminal).isEmpty()) {
            http.sslContext(trusting(Path.of(authorities(terminal))));
        }
        return new Endpoint(http.build(), addresses, timeout, RESPONSE_BYTES_MAX);
    }

    /** Begins the client for these addresses, with the proxies that the variables name. */
    public static HttpClient.Builder http(Terminal terminal, List<URI> addresses) throws UsageError {
        try {
            return Endpoint.http(addresses.stream().anyMatch(ServerOptions::usesTls))
                    .proxy(new ProxyVariables(terminal.environment(), addresses));
        } catch (IllegalArgumentException malformed) {
            throw new UsageError(String.valueOf(malformed.getMessage()));
        }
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
