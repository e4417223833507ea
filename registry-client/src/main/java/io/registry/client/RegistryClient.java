package io.registry.client;

import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.api.model.ServiceKey;
import io.registry.api.text.TypedText;
import io.registry.client.server.ServerAddress;
import io.registry.client.tls.TlsFiles;
import io.registry.proto.envelope.ClientMessageLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link NamingService} or a {@link ConfigService}.
 *
 * <pre>{@code
 * try (NamingService naming = RegistryClient.builder().serverAddr("10.0.0.1:8848,10.0.0.2:8848").build()) {
 *     naming.registerInstance("orders", "10.0.0.5", 8080);
 * }
 * }</pre>
 *
 * <p><b>Threading</b>: a builder is for one thread.
 */
public final class RegistryClient {

    private List<ServerAddress> servers = List.of();
    private String endpoint = "";
    private String namespace = ServiceKey.DEFAULT_NAMESPACE;
    private String username = "";
    private String password = "";
    private String contextPath = "/nacos";
    private Transport transport = Transport.GRPC;
    private int grpcPortOffset = 1000;
    private int maxMessageBytes = ClientMessageLimit.DEFAULT;
    private Duration requestTimeout = Duration.ofSeconds(3);
    private Duration redoInterval = Duration.ofSeconds(3);
    private int singleServerAttempts = 3;
    private boolean loadCacheAtStart;
    private boolean pushEmptyProtection;
    private boolean avoidOutliers = true;
    private Path cacheDirectory = Path.of(System.getProperty("user.home", "."), "registry", "naming");
    private String appName = "unknown";
    private String clientIp = "";
    private Labels labels = Labels.NONE;
    private boolean tls;
    private @Nullable Path tlsTrust;
    private @Nullable Path tlsCertificate;
    private @Nullable Path tlsKey;

    private RegistryClient() {}

    /** Returns a builder with the default options. */
    public static RegistryClient builder() {
        return new RegistryClient();
    }

    /**
     * Sets the servers.
     *
     * @param addresses comma-separated {@code host:port} addresses; the port defaults to 8848
     */
    public RegistryClient serverAddr(String addresses) {
        List<ServerAddress> parsed = new ArrayList<>();
        for (String each : ServerAddress.split(addresses)) {
            try {
                parsed.add(ServerAddress.parse(each));
            } catch (IllegalArgumentException e) {
                throw ClientOptions.invalid("serverAddr", TypedText.visible(each), "host or host:port, port 1..65535");
            }
        }
        servers = List.copyOf(parsed);
        return this;
    }

    /** Sets the URL of a server list, {@code http://host:port/path}. Used only if no servers are set. */
    public RegistryClient endpoint(String url) {
        endpoint = url;
        return this;
    }

    /** Sets the namespace; empty for the default one. */
    public RegistryClient namespace(String id) {
        namespace = id.isBlank() ? ServiceKey.DEFAULT_NAMESPACE : id.strip();
        return this;
    }

    /** Sets the user name and password for login. */
    public RegistryClient credentials(String user, String secret) {
        username = user;
        password = secret;
        return this;
    }

    /** Sets the HTTP path prefix; {@code /nacos} by default. */
    public RegistryClient contextPath(String path) {
        String bare = path.strip().replaceAll("^/+|/+$", "");
        contextPath = bare.isEmpty() ? "" : "/" + bare;
        return this;
    }

    /** Sets the transport; {@link Transport#GRPC} by default. */
    public RegistryClient transport(Transport value) {
        transport = value;
        return this;
    }

    /** Sets the offset of the gRPC port from the HTTP port; 1000 by default. */
    public RegistryClient grpcPortOffset(int value) {
        grpcPortOffset = value;
        return this;
    }

    /**
     * Sets the size of the largest gRPC message to receive, from 64 KiB to 256 MiB; 10 MiB by default. A call for a
     * larger instance list fails with {@code OVER_LIMIT}. A subscribed list that outgrows the limit stays as it was, and
     * appears among the refusals of {@link NamingService#status()} until it fits again.
     */
    public RegistryClient maxMessageBytes(int value) {
        maxMessageBytes = value;
        return this;
    }

    /** Sets the request timeout, at least 100 ms; 3 s by default. */
    public RegistryClient requestTimeout(Duration value) {
        requestTimeout = value;
        return this;
    }

    /** Sets the retry interval for failed registrations and subscriptions, at least 100 ms; 3 s by default. */
    public RegistryClient redoInterval(Duration value) {
        redoInterval = value;
        return this;
    }

    /** Sets the number of attempts per HTTP call when there is only one server, at least 1; 3 by default. */
    public RegistryClient singleServerAttempts(int value) {
        singleServerAttempts = value;
        return this;
    }

    /** Sets whether to load the disk cache at start; false by default. */
    public RegistryClient loadCacheAtStart(boolean value) {
        loadCacheAtStart = value;
        return this;
    }

    /** Sets whether to ignore lists without a usable instance; false by default. */
    public RegistryClient pushEmptyProtection(boolean value) {
        pushEmptyProtection = value;
        return this;
    }

    /** Sets whether to avoid {@linkplain io.registry.api.select.Outliers outliers}; true by default. */
    public RegistryClient avoidOutliers(boolean value) {
        avoidOutliers = value;
        return this;
    }

    /** Sets the cache directory; {@code registry/naming} in the user's home by default. */
    public RegistryClient cacheDirectory(Path value) {
        cacheDirectory = value;
        return this;
    }

    /** Sets whether gRPC uses TLS; false by default. HTTP calls use TLS if the address starts with {@code https://}. */
    public RegistryClient tls(boolean value) {
        tls = value;
        return this;
    }

    /** Sets the PEM file of trusted CA certificates; the JVM's trust store by default. Implies {@link #tls}. */
    public RegistryClient tlsTrust(Path certificates) {
        tls = true;
        tlsTrust = certificates;
        return this;
    }

    /**
     * Sets the client certificate for mutual TLS; none by default. Implies {@link #tls}.
     *
     * @param certificate a PEM file with the certificate chain
     * @param key a PEM file with the unencrypted PKCS #8 private key
     */
    public RegistryClient tlsCertificate(Path certificate, Path key) {
        tls = true;
        tlsCertificate = certificate;
        tlsKey = key;
        return this;
    }

    /** Sets the application name reported to the server. */
    public RegistryClient appName(String value) {
        appName = value.isBlank() ? "unknown" : value;
        return this;
    }

    /** Sets the client address that the server displays, and matches with gray releases; detected by default. */
    public RegistryClient clientIp(String value) {
        clientIp = value;
        return this;
    }

    /**
     * Sets a label, by which a gray release of configuration can choose this client. There may be 27.
     *
     * @param name 1 to 128 letters, digits or {@code _-.}
     * @param value the same; blank removes the label
     * @throws io.registry.api.error.RegistryException with {@code INVALID_PARAMETER} if a rule is broken
     */
    public RegistryClient label(String name, String value) {
        labels = labels.with(name, value);
        return this;
    }

    /**
     * Sets the zone, which is the {@link #label} {@code zone}. A service with the rule {@code nearby} shows the client the
     * instances of this zone. Instances that the client registers get it as their metadata {@code zone}, unless they have
     * that key. Without a zone, the server goes by addresses.
     *
     * @param name {@code *} to be in no zone, and to be shown all instances with their registered weights
     */
    public RegistryClient zone(String name) {
        return label(Labels.ZONE, name);
    }

    /**
     * Creates the service without waiting for a connection. Calls made before it connects wait for one.
     *
     * @throws io.registry.api.error.RegistryException with {@code INVALID_PARAMETER} if an option is out of range
     */
    public NamingService build() {
        return new DefaultNamingService(options(), SharedCores.PROCESS);
    }

    /**
     * Creates a configuration service without waiting for a connection. It shares the connection of other services with
     * equal options.
     *
     * @throws io.registry.api.error.RegistryException with {@code INVALID_PARAMETER} if an option is out of range, or
     *     the transport is {@link Transport#HTTP}
     */
    public ConfigService buildConfig() {
        return new DefaultConfigService(options(), SharedCores.PROCESS);
    }

    ClientOptions options() {
        return new ClientOptions(
                servers,
                servers.isEmpty() ? endpoint : "",
                namespace,
                username,
                password,
                contextPath,
                transport,
                grpcPortOffset,
                maxMessageBytes,
                requestTimeout,
                redoInterval,
                singleServerAttempts,
                loadCacheAtStart,
                pushEmptyProtection,
                avoidOutliers,
                cacheDirectory,
                appName,
                clientIp.isEmpty() ? LocalAddress.find() : clientIp,
                labels,
                tlsFiles());
    }

    private @Nullable TlsFiles tlsFiles() {
        return tls ? new TlsFiles(tlsTrust, tlsCertificate, tlsKey) : null;
    }
}
