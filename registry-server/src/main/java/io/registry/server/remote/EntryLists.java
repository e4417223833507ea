package io.registry.server.remote;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.config.ConfigKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * Lists the configuration entries of another server. Nacos 1 and 2 send all texts along.
 *
 * @param pageSize a power of ten
 */
public record EntryLists(RemoteServer server, int pageSize) {

    /** Reads each list as one page if it can. */
    public EntryLists(RemoteServer server) {
        this(server, RemoteServer.PAGE_SIZE);
    }

    /** @param tenant the namespace as that server spells it */
    public record Row(ConfigKey key, String tenant, String md5, String type, String application) {}

    /** Before Nacos 3, {@code public} is another namespace than the default one. Its entries come last. */
    public List<Row> list(String namespace) throws RemoteException, InterruptedException {
        List<Row> rows = new ArrayList<>(rows(tenant(namespace), "accurate"));
        if (!tenant(namespace).equals(namespace)) {
            rows(namespace, "accurate").stream()
                    .filter(row -> row.tenant().equals(namespace))
                    .forEach(rows::add);
        }
        return rows;
    }

    /** Returns the namespaces that have entries, created or not. */
    public Set<String> namespaces() throws RemoteException, InterruptedException {
        Set<String> namespaces = new TreeSet<>();
        rows("*", "blur").forEach(row -> namespaces.add(row.key().namespace()));
        return namespaces;
    }

    /** Returns a namespace as the server spells it. */
    public String tenant(String namespace) {
        return !server.speaksV3() && namespace.equals(ServiceKey.DEFAULT_NAMESPACE) ? "" : namespace;
    }

    private List<Row> rows(String tenant, String search) throws RemoteException, InterruptedException {
        Call call = server.speaksV3()
                ? Call.get("v3/admin/cs/config/list").with("namespaceId", tenant)
                : Call.get("v1/cs/configs").with("dataId", "").with("group", "").with("tenant", tenant);
        return server.list(call.with("search", search), pageSize, this::row, row -> List.of(row.key(), row.tenant()));
    }

    private Row row(JsonNode row) throws RemoteException {
        boolean v3 = server.speaksV3();
        String tenant = Json.text(row, v3 ? "namespaceId" : "tenant");
        String text = v3 ? null : StoredText.of(row);
        return new Row(
                new ConfigKey(tenant, Json.required(row, v3 ? "groupName" : "group"), Json.required(row, "dataId")),
                tenant,
                text == null ? Json.text(row, "md5") : ConfigOperator.md5(text),
                Json.text(row, "type"),
                Json.text(row, "appName"));
    }
}
