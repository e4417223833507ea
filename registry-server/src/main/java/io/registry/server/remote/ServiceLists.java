package io.registry.server.remote;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.registry.api.model.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Decodes the responses that say which services exist. They are read every second, so only the names are kept. */
public final class ServiceLists {

    /** Enough for 100,000 services with all their fields. */
    private static final JsonMapper ROWS = mapper(2_000_000);

    /** Enough for 100,000 names under both keys. Each of these tokens becomes several objects. */
    private static final JsonMapper NAMES = mapper(250_000);

    /** The versions of Nacos differ in the key. */
    private record Names(
            @Nullable Map<String, @Nullable List<@Nullable String>> services,
            @JsonProperty("META-INF/services") @Nullable Map<String, @Nullable List<@Nullable String>> relocated) {}

    private record Namespaces(@Nullable List<@Nullable Namespace> data) {}

    private record Namespace(@Nullable String namespace) {}

    private record Services(@Nullable Page data) {}

    private record Page(@Nullable List<@Nullable Service> pageItems) {}

    private record Service(
            @Nullable String groupName, @Nullable String name) {}

    private ServiceLists() {}

    private static JsonMapper mapper(long tokensMax) {
        return JsonMapper.builder(JsonFactory.builder()
                        .streamReadConstraints(StreamReadConstraints.builder()
                                .maxTokenCount(tokensMax)
                                .build())
                        .build())
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
    }

    /** Decodes {@code v1/ns/service/names} of Nacos 2; returns the services by namespace. */
    public static Map<String, Set<ServiceKey>> ofNames(byte[] body) throws RemoteException {
        Names names = parse(NAMES, body, Names.class);
        var byNamespace = given(names.services() == null ? names.relocated() : names.services());
        Map<String, Set<ServiceKey>> services = new HashMap<>();
        for (var each : byNamespace.entrySet()) {
            String namespace = orDefault(each.getKey());
            Set<ServiceKey> keys = services.computeIfAbsent(namespace, any -> new HashSet<>());
            for (String name : given(each.getValue())) {
                keys.add(key(namespace, given(name)));
            }
        }
        return services;
    }

    private static ServiceKey key(String namespace, String grouped) throws RemoteException {
        int at = grouped.indexOf(ServiceKey.SEPARATOR);
        if (at < 0) {
            throw RemoteException.unusable("a service lacks its group (expected: Nacos 2.1.1 or later)");
        }
        return new ServiceKey(
                namespace, grouped.substring(0, at), grouped.substring(at + ServiceKey.SEPARATOR.length()));
    }

    /** Decodes {@code v3/admin/core/namespace/list}. */
    public static List<String> ofNamespaces(byte[] body) throws RemoteException {
        List<String> namespaces = new ArrayList<>();
        for (Namespace row : given(parse(ROWS, body, Namespaces.class).data())) {
            namespaces.add(orDefault(given(row).namespace()));
        }
        return namespaces;
    }

    /** Decodes a page of {@code v3/admin/ns/service/list}. */
    public static Set<ServiceKey> ofPage(String namespace, byte[] body) throws RemoteException {
        Set<ServiceKey> services = new HashSet<>();
        for (Service each :
                given(given(parse(ROWS, body, Services.class).data()).pageItems())) {
            Service row = given(each);
            services.add(new ServiceKey(namespace, given(row.groupName()), given(row.name())));
        }
        return services;
    }

    private static String orDefault(@Nullable String namespace) {
        return namespace == null || namespace.isEmpty() ? ServiceKey.DEFAULT_NAMESPACE : namespace;
    }

    private static <T> T parse(JsonMapper json, byte[] body, Class<T> type) throws RemoteException {
        try {
            return given(json.readValue(body, type));
        } catch (JacksonException e) {
            throw noList();
        }
    }

    private static <T> T given(@Nullable T value) throws RemoteException {
        if (value == null) {
            throw noList();
        }
        return value;
    }

    private static RemoteException noList() {
        return RemoteException.unusable("the response is no list, or too long (expected: the HTTP port of a registry)");
    }
}
