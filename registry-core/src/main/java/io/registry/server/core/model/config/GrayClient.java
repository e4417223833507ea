package io.registry.server.core.model.config;

import io.registry.server.codec.UntrustedText;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a reader of configuration says about itself. These are claims: they choose a text and grant nothing.
 *
 * @param address the one that the client declares; may be a host name
 * @param connectionLabels as a gRPC client sends them; empty over HTTP
 * @param version that of the client library; may be empty
 * @param tag that of the request; may be empty
 * @param onlyTagged whether the request demands its tag, and takes no plain text instead
 */
public record GrayClient(
        String address, Map<String, String> connectionLabels, String version, String tag, boolean onlyTagged) {

    /** The label, and the header, that holds a tag. */
    public static final String TAG_LABEL = "Vipserver-Tag";

    private static final String APPLICATION_LABEL = "AppName";
    private static final String VERSION_LABEL = "ClientVersion";
    private static final String ADDRESS_LABEL = "ClientIp";

    /** Clients put it before the labels that their application has chosen. */
    private static final String OWN = "app_";

    public GrayClient(String address, Map<String, String> connectionLabels, String version) {
        this(address, connectionLabels, version, "", false);
    }

    /** Returns this client in a request with a tag as parameter, or else as header. Either may be blank. */
    public GrayClient asking(String parameter, @Nullable String header) {
        if (!parameter.isBlank()) {
            return new GrayClient(address, connectionLabels, version, parameter.strip(), true);
        }
        return header == null || header.isBlank()
                ? this
                : new GrayClient(address, connectionLabels, version, UntrustedText.sanitize(header.strip()), false);
    }

    /** Returns whether it is this product's Java client. */
    public boolean isOurs() {
        return version.startsWith("Registry-Java-Client:");
    }

    /** Returns the value that rules compare, or null. */
    @Nullable
    String label(String name) {
        return switch (name) {
            case ADDRESS_LABEL -> address;
            case VERSION_LABEL -> version;
            case APPLICATION_LABEL -> connectionLabels.get(APPLICATION_LABEL);
            case TAG_LABEL -> tag.isEmpty() ? connectionLabels.get(OWN + name) : tag;
            default -> connectionLabels.get(OWN + name);
        };
    }

    /** Returns the labels that rules compare, without the address. */
    public SortedMap<String, String> labels() {
        SortedMap<String, String> labels = new TreeMap<>();
        Stream.concat(
                        connectionLabels.keySet().stream()
                                .filter(name -> name.startsWith(OWN))
                                .map(name -> name.substring(OWN.length())),
                        Stream.of(APPLICATION_LABEL, VERSION_LABEL, TAG_LABEL))
                .filter(name -> !name.isEmpty() && !name.equals(ADDRESS_LABEL))
                .forEach(name -> {
                    String value = label(name);
                    if (value != null && !value.isBlank()) {
                        labels.put(name, value);
                    }
                });
        return labels;
    }
}
