package io.registry.client;

import io.registry.api.check.Names;
import io.registry.api.error.RegistryException;
import io.registry.api.text.Hosts;
import io.registry.api.text.TypedText;
import io.registry.client.server.ServerAddress;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The properties that {@link NamingFactory} and {@link ConfigFactory} read. */
public final class ClientProperties {

    private static final Logger log = LoggerFactory.getLogger(ClientProperties.class);

    /** The prefix of this client's own properties. */
    private static final String OWN = "registry.";

    /** The prefix of nacos-client's TLS properties. */
    private static final String NACOS_TLS = "nacos.remote.client.rpc.tls.";

    private static final String NACOS_LABELS = "nacos.app.conn.labels";

    /** As in nacos-client, its value becomes a label of this very name. */
    private static final String NACOS_GRAY_LABEL = "nacos.config.gray.label";

    private static final List<Property> PROPERTIES = List.of(
            new Property(List.of("serverAddr"), (client, entry) -> client.serverAddr(entry.value)),
            new Property(List.of("namespace"), (client, entry) -> client.namespace(entry.value)),
            new Property(
                    List.of("contextPath"), (client, entry) -> client.contextPath(urlPart(entry.name, entry.value))),
            new Property(List.of("namingLoadCacheAtStart"), (client, entry) -> client.loadCacheAtStart(entry.bool())),
            new Property(
                    List.of("namingPushEmptyProtection"), (client, entry) -> client.pushEmptyProtection(entry.bool())),
            new Property(List.of("registry.avoid-outliers"), (client, entry) -> client.avoidOutliers(entry.bool())),
            new Property(
                    List.of("namingRequestDomainRetryCount", "namingRequestDomainMaxRetryCount"),
                    (client, entry) -> client.singleServerAttempts(entry.integer())),
            new Property(
                    List.of("registry.request-timeout", "namingRequestTimeout", "nacos.remote.client.grpc.timeout"),
                    ClientProperties::requestTimeout),
            new Property(
                    List.of("registry.redo-interval", "redoDelayTime"),
                    (client, entry) -> client.redoInterval(entry.millis())),
            new Property(
                    List.of("registry.cache-directory", "namingCacheRegistryDir"),
                    (client, entry) -> client.cacheDirectory(path(entry.name, entry.value))),
            new Property(
                    List.of("registry.app-name", "project.name", "appName"),
                    (client, entry) -> client.appName(entry.value)),
            new Property(
                    List.of("registry.client-ip", "com.alibaba.nacos.client.local.ip"),
                    (client, entry) -> client.clientIp(entry.value)),
            new Property(
                    List.of("registry.grpc-port-offset", "nacos.server.grpc.port.offset"),
                    (client, entry) -> client.grpcPortOffset(entry.integer())),
            // No synonyms, since they add up.
            new Property(List.of("registry.labels"), ClientProperties::labels),
            new Property(List.of(NACOS_LABELS), ClientProperties::nacosLabels),
            new Property(
                    List.of(NACOS_GRAY_LABEL),
                    (client, entry) -> unlessMalformed(entry, () -> client.label(entry.name, entry.value))),
            new Property(List.of("registry.zone"), (client, entry) -> client.zone(entry.value)),
            new Property(List.of("registry.transport"), (client, entry) -> client.transport(entry.transport())),
            new Property(
                    List.of("registry.max-message-bytes"), (client, entry) -> client.maxMessageBytes(entry.integer())),
            new Property(List.of("registry.tls", NACOS_TLS + "enable"), (client, entry) -> client.tls(entry.bool())),
            new Property(List.of(NACOS_TLS + "trustAll"), ClientProperties::rejectTrustAll),
            Property.combined(NACOS_TLS + "mutualAuth"),
            Property.combined("registry.tls-trust", NACOS_TLS + "trustCollectionChainPath"),
            Property.combined("registry.tls-certificate", NACOS_TLS + "certChainFile"),
            Property.combined("registry.tls-key", NACOS_TLS + "certPrivateKey"),
            Property.combined("username"),
            Property.combined("password"),
            Property.combined("endpoint"),
            Property.combined("endpointPort"),
            Property.combined("endpointContextPath"),
            Property.combined("endpointClusterName", "clusterName"));

    /** Properties that nacos-client users set as system properties. */
    private static final Set<String> SYSTEM_PROPERTIES = Set.of(
            NACOS_LABELS,
            NACOS_GRAY_LABEL,
            "nacos.server.grpc.port.offset",
            "nacos.remote.client.grpc.timeout",
            "nacos.remote.client.rpc.tls.enable",
            "nacos.remote.client.rpc.tls.trustAll",
            "com.alibaba.nacos.client.local.ip",
            "project.name");

    /** As a reader leaves it, and as {@code Properties.load} makes it of bytes. */
    private static final Pattern BYTE_ORDER_MARK = Pattern.compile("^(\ufeff|\u00ef\u00bb\u00bf)");

    /** Spaces beyond ASCII, as a reader leaves them and as {@code Properties.load} makes them of UTF-8 or GBK. */
    private static final Pattern INDENTATION =
            Pattern.compile("([\\p{Z}\\p{Cf}]|\u00c2\u00a0|\u00e2\u0080.|\u00e3\u0080\u0080|\u00a1\u00a1)+");

    private record Property(List<String> names, BiConsumer<RegistryClient, Entry> reader) {

        /** One that is read in combination with others. */
        static Property combined(String... names) {
            return new Property(List.of(names), (client, entry) -> {});
        }
    }

    private record Entry(String name, String value) {

        boolean bool() {
            return switch (value.toLowerCase(java.util.Locale.ROOT)) {
                case "true" -> true;
                case "false" -> false;
                default -> throw ClientOptions.invalid(name, value, "true or false");
            };
        }

        int integer() {
            try {
                return Integer.parseInt(value);
            } catch (NumberFormatException e) {
                throw ClientOptions.invalid(name, value, "a whole number");
            }
        }

        Duration millis() {
            return Duration.ofMillis(integer());
        }

        Transport transport() {
            return switch (value) {
                case "grpc" -> Transport.GRPC;
                case "http" -> Transport.HTTP;
                default -> throw ClientOptions.invalid(name, value, "grpc or http");
            };
        }
    }

    private ClientProperties() {}

    /** Returns one list for each property, with all of its case-sensitive names, for frameworks that pass them on. */
    public static List<List<String>> names() {
        return PROPERTIES.stream().map(Property::names).toList();
    }

    static RegistryClient read(Properties given, Properties process) {
        RegistryClient client = RegistryClient.builder();
        for (String name : new TreeSet<>(SYSTEM_PROPERTIES)) {
            apply(client, name, value(name, process.getProperty(name, "")));
        }
        Map<String, String> properties = known(given);
        properties.forEach((name, value) -> apply(client, name, value));
        String user = properties.getOrDefault("username", "");
        if (!user.isEmpty()) {
            client.credentials(user, properties.getOrDefault("password", ""));
        }
        if (!properties.getOrDefault("endpoint", "").isEmpty()
                && ServerAddress.split(properties.getOrDefault("serverAddr", ""))
                        .isEmpty()) {
            client.endpoint(endpointUrl(properties));
        }
        certificates(client, name -> properties.getOrDefault(name, value(name, process.getProperty(name, ""))));
        return client;
    }

    /** Returns the properties of this client, sorted by name. Every value passes here. */
    private static Map<String, String> known(Properties given) {
        Map<String, String> known = new TreeMap<>();
        for (String key : new TreeSet<>(given.stringPropertyNames())) {
            String name = BYTE_ORDER_MARK.matcher(key).replaceFirst("");
            String value = given.getProperty(key, "");
            OptionalInt strange = TypedText.strangeInName(name, value);
            if (isKnown(name)) {
                // A key without the mark sorts first, and wins.
                known.putIfAbsent(name, value(name, value));
            } else if (strange.isPresent() && hidesOurs(name, value)) {
                // After a full-width = it includes the value.
                String finding = "has the character U+%04X".formatted(strange.getAsInt());
                throw ClientOptions.invalid(
                        "the name of a property", finding, "only ASCII up to the value, and no UTF-16");
            } else if (name.startsWith(OWN)) {
                throw ClientOptions.invalid(name, value, "no such property exists");
            } else {
                log.debug("ignoring unknown property: {}", name);
            }
        }
        return known;
    }

    private static boolean isKnown(String name) {
        return PROPERTIES.stream().anyMatch(property -> property.names.contains(name));
    }

    /** An application's own properties may have any name. An indentation can be read as the name, and the rest as the value. */
    private static boolean hidesOurs(String name, String value) {
        String start = ascii(INDENTATION.matcher(name).matches() ? value : name);
        return start.startsWith(OWN)
                || names().stream()
                        .flatMap(List::stream)
                        .anyMatch(ours -> start.startsWith(ours) && !name.startsWith(ours + "."));
    }

    private static String ascii(String text) {
        return TypedText.plain(text).replaceAll("[^!-~]", "");
    }

    /** A password is taken as it is. */
    private static String value(String name, String value) {
        return name.equals("password") ? value : TypedText.strip(value);
    }

    /** File, unlike Path, takes any name. */
    private static Path path(String name, String text) {
        String meant = TypedText.unquoted(text);
        if (!meant.equals(text) && !new File(text).exists()) {
            throw ClientOptions.invalid(
                    name, text, meant + ", without quotes or a comment; a path that really has them must exist");
        }
        return Path.of(text);
    }

    private static String urlPart(String name, String text) {
        if (!text.matches("[!-~&&[^\"'#]]*")) {
            throw ClientOptions.invalid(name, TypedText.visible(text), "ASCII, without quotes, spaces or a comment");
        }
        return text;
    }

    private static void apply(RegistryClient client, String name, String value) {
        for (Property property : PROPERTIES) {
            if (property.names.contains(name) && !value.isEmpty()) {
                property.reader.accept(client, new Entry(name, value));
            }
        }
    }

    /** As in nacos-client, a negative namingRequestTimeout counts as unset. */
    private static void requestTimeout(RegistryClient client, Entry entry) {
        if (entry.integer() >= 0 || !entry.name.equals("namingRequestTimeout")) {
            client.requestTimeout(entry.millis());
        }
    }

    private static void labels(RegistryClient client, Entry entry) {
        Labels.parse(entry.name, entry.value).forEach(client::label);
    }

    private static void nacosLabels(RegistryClient client, Entry entry) {
        for (String pair : entry.value.split(",", -1)) {
            unlessMalformed(entry, () -> labels(client, new Entry(entry.name, pair)));
        }
    }

    /** The labels of nacos-client may be left over, or meant for another client in the process, so they fail no start. */
    private static void unlessMalformed(Entry entry, Runnable labelling) {
        try {
            labelling.run();
        } catch (RegistryException e) {
            log.warn("ignoring a label of {}: {}", entry.name, e.getMessage());
        }
    }

    /** Rejects trustAll, which would accept any server's certificate. */
    private static void rejectTrustAll(RegistryClient client, Entry entry) {
        if (entry.bool()) {
            throw ClientOptions.invalid(
                    entry.name, entry.value, "false, with nacos.remote.client.rpc.tls.trustCollectionChainPath");
        }
    }

    /** As in nacos-client, its certificate properties apply only if its TLS property is enabled. */
    private static void certificates(RegistryClient client, UnaryOperator<String> property) {
        boolean theirs = property.apply(NACOS_TLS + "enable").equalsIgnoreCase("true");
        boolean mutual = theirs && property.apply(NACOS_TLS + "mutualAuth").equalsIgnoreCase("true");
        String trust = either(property, "registry.tls-trust", theirs, NACOS_TLS + "trustCollectionChainPath");
        String certificate = either(property, "registry.tls-certificate", mutual, NACOS_TLS + "certChainFile");
        String key = either(property, "registry.tls-key", mutual, NACOS_TLS + "certPrivateKey");
        if (!trust.isEmpty()) {
            client.tlsTrust(path("registry.tls-trust", trust));
        }
        if (certificate.isEmpty() != key.isEmpty()) {
            throw ClientOptions.invalid(
                    certificate.isEmpty() ? "registry.tls-certificate" : "registry.tls-key",
                    "nothing",
                    "certificate and key, or neither");
        }
        if (!certificate.isEmpty()) {
            client.tlsCertificate(path("registry.tls-certificate", certificate), path("registry.tls-key", key));
        }
    }

    private static String either(UnaryOperator<String> property, String own, boolean alsoTheirs, String their) {
        String value = property.apply(own);
        return value.isEmpty() && alsoTheirs ? property.apply(their) : value;
    }

    private static String endpointUrl(Map<String, String> properties) {
        String endpoint = TypedText.plain(properties.getOrDefault("endpoint", ""));
        String host = endpoint.replaceFirst(":\\d+$", "");
        if (!Hosts.isValid(host)) {
            throw ClientOptions.invalid("endpoint", endpoint, "host or host:port");
        }
        boolean bare = host.equals(endpoint);
        String port = bare ? properties.getOrDefault("endpointPort", "8080") : endpoint.substring(host.length() + 1);
        // With an empty port, the URL has that of HTTP.
        if (!port.isEmpty() && Names.formatPort(port) != null) {
            throw ClientOptions.invalid(bare ? "endpointPort" : "endpoint", port, "a port up to 65535");
        }
        String list =
                properties.getOrDefault("endpointClusterName", properties.getOrDefault("clusterName", "serverlist"));
        String context =
                properties.getOrDefault("endpointContextPath", properties.getOrDefault("contextPath", "nacos"));
        String url = "http://" + host + ":" + port + "/"
                + urlPart("endpointContextPath", context).replaceAll("^/+|/+$", "") + "/"
                + urlPart("endpointClusterName", list);
        String namespace = properties.getOrDefault("namespace", "");
        return namespace.isEmpty() ? url : url + "?namespace=" + namespace;
    }
}
