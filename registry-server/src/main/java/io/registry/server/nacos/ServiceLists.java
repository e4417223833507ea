package io.registry.server.nacos;

import io.registry.api.model.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Decodes the responses that say which services exist. */
public final class ServiceLists {

    private ServiceLists() {}

    /** Decodes {@code v1/ns/service/names} of Nacos 2; returns the services by namespace. */
    public static Map<String, Set<ServiceKey>> ofNames(byte[] body) throws RemoteException {
        JsonNode root = parse(body);
        JsonNode names = root.path(root.has("services") ? "services" : "META-INF/services");
        if (!names.isObject()) {
            throw noList();
        }
        Map<String, Set<ServiceKey>> services = new HashMap<>();
        for (Map.Entry<String, JsonNode> each : names.properties()) {
            String namespace = orDefault(each.getKey());
            Set<ServiceKey> keys = services.computeIfAbsent(namespace, any -> new HashSet<>());
            for (JsonNode name : each.getValue()) {
                String grouped = name.isString() ? name.asString() : "";
                int at = grouped.indexOf(ServiceKey.SEPARATOR);
                if (at < 0) {
                    throw RemoteException.unusable("a service lacks its group (expected: Nacos 2.1.1 or later)");
                }
                keys.add(new ServiceKey(
                        namespace, grouped.substring(0, at), grouped.substring(at + ServiceKey.SEPARATOR.length())));
            }
        }
        return services;
    }

    /** Decodes {@code v3/admin/core/namespace/list}. */
    public static List<String> ofNamespaces(byte[] body) throws RemoteException {
        List<String> namespaces = new ArrayList<>();
        for (JsonNode row : array(parse(body).path("data"))) {
            namespaces.add(orDefault(Json.text(row, "namespace")));
        }
        return namespaces;
    }

    /** Decodes a page of {@code v3/admin/ns/service/list}. */
    public static Set<ServiceKey> ofPage(String namespace, byte[] body) throws RemoteException {
        Set<ServiceKey> services = new HashSet<>();
        for (JsonNode row : array(parse(body).path("data").path("pageItems"))) {
            services.add(new ServiceKey(namespace, Json.required(row, "groupName"), Json.required(row, "name")));
        }
        return services;
    }

    private static String orDefault(String namespace) {
        return namespace.isEmpty() ? ServiceKey.DEFAULT_NAMESPACE : namespace;
    }

    private static JsonNode array(JsonNode rows) throws RemoteException {
        if (!rows.isArray()) {
            throw noList();
        }
        return rows;
    }

    private static JsonNode parse(byte[] body) throws RemoteException {
        try {
            return JsonMapper.shared().readTree(body);
        } catch (JacksonException e) {
            throw noList();
        }
    }

    private static RemoteException noList() {
        return RemoteException.unusable("the response is no list (expected: the HTTP port of a registry)");
    }
}
