package io.registry.spring;

import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.api.text.Hosts;
import io.registry.api.text.TypedText;
import io.registry.client.ClientProperties;
import io.registry.client.RegistryClient;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * Merges the typed settings and {@code registry.client.properties.*} into the client's properties.
 *
 * <p>Contradictions are errors. The exceptions only log a warning, because applications rely on their precedence:
 * {@code properties.*} overrides address, namespace and login, and an address overrides {@code properties.endpoint}.
 *
 * <p><b>Threading</b>: immutable after construction.
 */
final class ClientSettings {

    private static final Logger log = LoggerFactory.getLogger(ClientSettings.class);

    private static final String PREFIX = "registry.client.";
    private static final String RAW = PREFIX + "properties.";

    /** The prefix of the client's own names, which it checks itself. */
    private static final String OWN = "registry.";

    private static final String LABELS = OWN + "labels";
    private static final String ZONE = OWN + "zone";
    private static final String CLIENT_IP = OWN + "client-ip";
    private static final String LOAD_CACHE = "namingLoadCacheAtStart";
    private static final String CLOUD_ZONE = "spring.cloud.loadbalancer.zone";
    private static final Pattern ZONE_LABEL = Pattern.compile("(?:^|,)\\s*zone\\s*=\\s*([^,\\s]+)");

    private static final Pattern ENDPOINT = Pattern.compile("(.+?)(?::(\\d{1,5}))?");
    private static final int PORT_MAX = 65_535;
    private static final Duration DURATION_MIN = Duration.ofMillis(100);
    private static final Duration DURATION_MAX = Duration.ofMillis(Integer.MAX_VALUE);

    private final Binder binder;
    private final Map<String, String> merged = new TreeMap<>();

    ClientSettings(RegistryClientProperties client, ClientOptionProperties options, Binder binder) {
        this.binder = binder;
        new TreeMap<>(client.properties()).forEach(this::raw);
        String application =
                binder.bind("spring.application.name", String.class).orElse("");
        if (!application.isBlank() && synonyms("project.name").noneMatch(merged::containsKey)) {
            merged.put("project.name", application);
        }
        overridable("namespace", "namespace", client.namespace());
        Unresolved.refuse(
                (client.namespace().equals(merged.get("namespace")) ? PREFIX : RAW) + "namespace", namespace());
        Unresolved.refuse(PREFIX + "group", client.group());
        login(client);
        servers(client, options);
        typed("context-path", "contextPath", options.contextPath());
        typed("transport", "registry.transport", options.transport().name().toLowerCase(Locale.ROOT));
        typed("grpc-port-offset", "registry.grpc-port-offset", options.grpcPortOffset());
        duration("request-timeout", "registry.request-timeout", options.requestTimeout());
        duration("redo-interval", "registry.redo-interval", options.redoInterval());
        typed("push-empty-protection", "namingPushEmptyProtection", options.pushEmptyProtection());
        typed("avoid-outliers", "registry.avoid-outliers", options.avoidOutliers());
        typed("cache.directory", "registry.cache-directory", options.cache().directory());
        typed("cache.load-at-start", LOAD_CACHE, options.cache().loadAtStart());
        if (value(LOAD_CACHE).isEmpty()) {
            merged.put(LOAD_CACHE, "true");
        }
        tls(options.tls());
        labels(options);
        clientAddress();
    }

    /** Reads the settings before there are beans. Returns nothing if the client is disabled. */
    static Optional<ClientSettings> bind(Binder binder) {
        if (!binder.bind(PREFIX + "enabled", Boolean.class).orElse(true)) {
            return Optional.empty();
        }
        return Optional.of(new ClientSettings(
                binder.bindOrCreate("registry.client", RegistryClientProperties.class),
                binder.bindOrCreate("registry.client", ClientOptionProperties.class),
                binder));
    }

    /** Returns the properties for {@code NamingFactory} and {@code ConfigFactory}. */
    Properties properties() {
        Properties properties = new Properties();
        properties.putAll(merged);
        return properties;
    }

    /** Returns the addresses of the servers, or else the host of their endpoint. */
    String servers() {
        return value(value("serverAddr").isEmpty() ? "endpoint" : "serverAddr");
    }

    String namespace() {
        return value("namespace").isEmpty() ? ServiceKey.DEFAULT_NAMESPACE : value("namespace");
    }

    /** Adds the zone to an instance's metadata, as the client will. The zone {@code *} is only for consumers. */
    void locate(Map<String, String> metadata) {
        if (!zone().isEmpty() && !zone().equals("*")) {
            metadata.putIfAbsent("zone", zone());
        }
    }

    private String zone() {
        Matcher label = ZONE_LABEL.matcher(value(LABELS) + "," + value("nacos.app.conn.labels"));
        return value(ZONE).isEmpty() && label.find() ? label.group(1) : value(ZONE);
    }

    private void raw(String key, String value) {
        String name = spelling(key).orElse(null);
        if (name == null) {
            log.warn("ignoring a property that the client does not have: {}{}", RAW, key);
            return;
        }
        String earlier = merged.put(name, value);
        if (earlier != null && !earlier.equals(value)) {
            throw invalid(RAW + key, "a second value for " + name, "one value for all spellings");
        }
    }

    /**
     * Returns the client's spelling of a key; empty if the client would ignore it. The key of an environment variable
     * arrives in lower case, with dots for underscores.
     */
    static Optional<String> spelling(String key) {
        return ClientProperties.names().stream()
                .flatMap(List::stream)
                .filter(name -> uniform(name).equals(uniform(key)))
                .findFirst()
                .or(() -> key.startsWith(OWN)
                        ? Optional.of(OWN + key.substring(OWN.length()).replace('.', '-'))
                        : Optional.empty());
    }

    /** Returns all names of the property with the given name. */
    private static Stream<String> synonyms(String name) {
        return ClientProperties.names().stream()
                .filter(names -> names.contains(name))
                .flatMap(List::stream);
    }

    private static String uniform(String name) {
        return name.replaceAll("[._-]", "").toLowerCase(Locale.ROOT);
    }

    private void login(RegistryClientProperties client) {
        overridable("username", "username", client.username());
        overridable("password", "password", client.password());
        if (value("username").isEmpty() && !value("password").isEmpty()) {
            log.warn("ignoring {}password: there is no user name", PREFIX);
        }
    }

    private void servers(RegistryClientProperties client, ClientOptionProperties options) {
        if (isSet("endpoint")) {
            endpoint(TypedText.strip(TypedText.plain(options.endpoint())));
        }
        if (isSet("server-addr") || value("endpoint").isEmpty()) {
            overridable("server-addr", "serverAddr", client.serverAddr());
        }
        if (!value("serverAddr").isEmpty() && !value("endpoint").isEmpty()) {
            if (isSet("endpoint")) {
                throw invalid(
                        PREFIX + "endpoint",
                        options.endpoint(),
                        "either this or server-addr, which is " + value("serverAddr"));
            }
            log.warn("ignoring {}endpoint: the servers are set to {}", RAW, value("serverAddr"));
        }
        endpointPart("endpoint-context-path", "endpointContextPath", options.endpointContextPath());
        endpointPart("endpoint-cluster-name", "endpointClusterName", options.endpointClusterName());
    }

    private void endpoint(String endpoint) {
        Matcher parts = ENDPOINT.matcher(endpoint);
        if (!parts.matches()
                || !Hosts.isValid(parts.group(1))
                || parts.group(2) != null && !isPort(Integer.parseInt(parts.group(2)))) {
            throw invalid(PREFIX + "endpoint", endpoint, "host or host:port, port 1.." + PORT_MAX);
        }
        typed("endpoint", "endpoint", parts.group(1));
        if (parts.group(2) != null) {
            typed("endpoint", "endpointPort", parts.group(2));
        }
    }

    private static boolean isPort(int port) {
        return port >= 1 && port <= PORT_MAX;
    }

    private void endpointPart(String setting, String name, String value) {
        if (isSet(setting) && value("endpoint").isEmpty()) {
            throw invalid(PREFIX + setting, value, "only together with " + PREFIX + "endpoint");
        }
        typed(setting, name, value);
    }

    private void tls(ClientOptionProperties.Tls tls) {
        typed("tls.enabled", "registry.tls", tls.enabled());
        typed("tls.trust", "registry.tls-trust", tls.trust());
        typed("tls.certificate", "registry.tls-certificate", tls.certificate());
        typed("tls.key", "registry.tls-key", tls.key());
        boolean off = synonyms("registry.tls").anyMatch(name -> value(name).equalsIgnoreCase("false"));
        for (String file : List.of("trust", "certificate", "key")) {
            String path = value("registry.tls-" + file);
            if (off && !path.isEmpty() && (isSet("tls.enabled") || isSet("tls." + file))) {
                throw invalid(PREFIX + "tls." + file, path, "nothing while TLS is set to false");
            }
        }
        if (isSet("tls.certificate") && value("registry.tls-key").isEmpty()) {
            throw invalid(PREFIX + "tls.key", "nothing", "the key of " + PREFIX + "tls.certificate");
        }
        if (isSet("tls.key") && value("registry.tls-certificate").isEmpty()) {
            throw invalid(PREFIX + "tls.certificate", "nothing", "the certificate of " + PREFIX + "tls.key");
        }
    }

    /** Operators know an application by the address that it registers, and name that one in a gray release. */
    private void clientAddress() {
        if (synonyms(CLIENT_IP).allMatch(name -> value(name).isEmpty() && System.getProperty(name) == null)) {
            OwnAddress.foresee(binder, servers()).ifPresent(address -> merged.put(CLIENT_IP, address));
        }
    }

    private void labels(ClientOptionProperties options) {
        new TreeMap<>(options.labels()).forEach((name, value) -> {
            // Checked before they are joined, where a comma would make another label.
            RegistryClient.builder().label(name, value);
            merged.merge(LABELS, name + "=" + value, (earlier, label) -> earlier + "," + label);
        });
        typed("zone", ZONE, options.zone());
        String fallback = binder.bind(CLOUD_ZONE, String.class).orElse("").strip();
        if (zone().isEmpty() && !fallback.isEmpty()) {
            try {
                RegistryClient.builder().zone(fallback);
                merged.put(ZONE, fallback);
            } catch (RegistryException e) {
                // Spring Cloud takes any text, and the application may have set it only for that.
                log.warn("not sending {} to the registry: {}", CLOUD_ZONE, e.getMessage());
            }
        }
    }

    private void duration(String setting, String name, Duration value) {
        if (value.compareTo(DURATION_MIN) < 0 || value.compareTo(DURATION_MAX) > 0) {
            throw invalid(PREFIX + setting, value.toString(), "100 ms to " + DURATION_MAX.toDays() + " days");
        }
        typed(setting, name, value.toMillis());
    }

    /** Passes a setting on if the application has set it. */
    private void typed(String setting, String name, Object value) {
        if (!isSet(setting)) {
            return;
        }
        String text = value.toString().strip();
        synonyms(name).forEach(synonym -> {
            String other = value(synonym);
            if (!other.isEmpty() && !(value instanceof Boolean ? other.equalsIgnoreCase(text) : other.equals(text))) {
                throw invalid(
                        PREFIX + setting,
                        text,
                        "the value of " + RAW + synonym + ", " + other + ", or only one of them");
            }
        });
        merged.put(name, text);
    }

    /** Passes a setting or its default on, unless {@code properties.*} has it. Logs no value, as it may be secret. */
    private void overridable(String setting, String name, String value) {
        String other = merged.putIfAbsent(name, value);
        if (other != null && !other.equals(value) && isSet(setting)) {
            log.warn("ignoring {}{}: {}{} overrides it", PREFIX, setting, RAW, name);
        }
    }

    /** A blank value, as from a placeholder such as <code>${ENDPOINT:}</code>, counts as unset. */
    private boolean isSet(String setting) {
        return binder.bind(PREFIX + setting, String.class)
                .map(value -> !value.isBlank())
                .orElse(false);
    }

    private String value(String name) {
        return merged.getOrDefault(name, "").strip();
    }

    private static IllegalArgumentException invalid(String name, String value, String expected) {
        return new IllegalArgumentException(name + ": " + value + " (expected: " + expected + ")");
    }
}
