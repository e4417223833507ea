package io.registry.server.cli;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.remote.Call;
import io.registry.server.remote.Catalog;
import io.registry.server.remote.Endpoint;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** One side of a transfer, as its administrator uses it: a server of this project, or a real Nacos. */
record Side(String address, String password, RemoteServer server) {

    static final String GROUP = "G";

    static Side of(String address, String password) {
        try {
            Endpoint endpoint = new Endpoint(
                    Endpoint.http(false).build(),
                    List.of(URI.create("http://" + address + "/nacos/")),
                    Duration.ofMinutes(1),
                    64 << 20);
            return new Side(address, password, RemoteServer.at(endpoint).loggedIn("nacos", password));
        } catch (RemoteException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    static Side of(TestServer server) {
        return of(server.address(), Administrator.PASSWORD);
    }

    JsonNode call(Call call) {
        try {
            return server.call(call);
        } catch (RemoteException | InterruptedException e) {
            // These calls confirm a write with the text "ok".
            if (call.path().startsWith("v1/ns/")
                    && String.valueOf(e.getMessage()).endsWith("other than JSON")) {
                return MissingNode.getInstance();
            }
            throw new AssertionError(e.getMessage(), e);
        }
    }

    /** Returns a call in the version that this side speaks. */
    Call to(String method, String v1, String v3) {
        return Call.of(method, server.speaksV3() ? "v3/" + v3 : "v1/" + v1);
    }

    String newNamespace() {
        String id = Unique.name("moved").replaceAll("\\W", "-");
        call(to("POST", "console/namespaces", "admin/core/namespace")
                .with(server.speaksV3() ? "namespaceId" : "customNamespaceId", id)
                .with("namespaceName", id)
                .with("namespaceDesc", "to be moved"));
        return id;
    }

    Call entry(String method, String namespace, String dataId) {
        return to(method, "cs/configs", "admin/cs/config")
                .with(server.speaksV3() ? "namespaceId" : "tenant", namespace)
                .with(server.speaksV3() ? "groupName" : "group", GROUP)
                .with("dataId", dataId);
    }

    void publish(String namespace, String dataId, String text) {
        call(entry("POST", namespace, dataId).with("content", text));
    }

    /** Returns a missing node for an absent entry. */
    JsonNode detail(String namespace, String dataId) {
        try {
            Call read = entry("GET", namespace, dataId);
            JsonNode detail = server.find(server.speaksV3() ? read : read.with("show", "all"));
            return detail == null ? MissingNode.getInstance() : detail;
        } catch (RemoteException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    String text(String namespace, String dataId) {
        return Json.text(detail(namespace, dataId), "content");
    }

    void publishBeta(String namespace, String dataId, String addresses, String text) {
        call(entry("POST", namespace, dataId).with("content", text).withHeaders(Map.of("betaIps", addresses)));
    }

    void stopBeta(String namespace, String dataId) {
        call(
                server.speaksV3()
                        ? about("DELETE", "v3/admin/cs/config/beta", namespace, dataId)
                        : asClient("DELETE", namespace, dataId).with("beta", true));
    }

    private Call about(String method, String path, String namespace, String dataId) {
        return Call.of(method, path).with(entry(method, namespace, dataId).params());
    }

    Call asClient(String method, String namespace, String dataId) {
        return Call.of(method, "v1/cs/configs").with(Map.of("tenant", namespace, "group", GROUP, "dataId", dataId));
    }

    /** Waits until a client with this header gets a text, since Nacos answers from a cache. */
    void serves(String namespace, String dataId, String header, String value, String text) {
        Map<String, String> headers = new HashMap<>(Map.of("X-Real-IP", "10.9.9.9"));
        headers.put(header, value);
        Await.until(value + " gets " + text, Duration.ofSeconds(30), () -> {
            try {
                return served(namespace, dataId, headers).equals(text);
            } catch (RemoteException absent) {
                return false;
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    /** The clients' call of v3 takes no tag, so an administrator's call shows that text. */
    private String served(String namespace, String dataId, Map<String, String> headers)
            throws RemoteException, InterruptedException {
        if (server.dialect().servesTagsInV1()) {
            return server.text(asClient("GET", namespace, dataId).withHeaders(headers));
        }
        String tag = headers.get("Vipserver-Tag");
        JsonNode tagged = tag == null
                ? null
                : server.find(about("GET", "v3/admin/cs/config/gray", namespace, dataId)
                        .with("grayName", "tag_" + tag));
        Call read = about("GET", "v3/client/cs/config", namespace, dataId).withHeaders(headers);
        return Json.text(tagged == null ? server.call(read) : tagged, "content");
    }

    /** Returns a call about a service, or about a cluster or an instance of it. */
    Call naming(String method, String what, String namespace, String service) {
        return to(method, "ns/" + what, "admin/ns/" + what)
                .with("namespaceId", namespace)
                .with("groupName", GROUP)
                .with("serviceName", server.speaksV3() ? service : GROUP + "@@" + service);
    }

    Call instance(String method, String namespace, String service, String ip) {
        return naming(method, "instance", namespace, service)
                .with(Map.of("ip", ip, "port", "8080", "ephemeral", "false"));
    }

    /** Returns the instances by their IP address. */
    Map<String, Instance> instances(ServiceKey service) {
        try {
            Catalog catalog = new Catalog(server);
            return catalog.instances(catalog.service(service)).stream()
                    .collect(Collectors.toMap(Instance::ip, instance -> instance));
        } catch (RemoteException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
