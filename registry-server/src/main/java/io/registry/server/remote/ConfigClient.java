package io.registry.server.remote;

import io.registry.api.model.ServiceKey;
import io.registry.proto.json.Utf8Json;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The calls about the configuration entries of another server, in the version that it speaks. Writes are returned
 * unsent, since each command treats their failures in its own way.
 *
 * @param pageSize of the lists of entries, in which Nacos 1 and 2 send all texts along; a power of ten
 */
public record ConfigClient(RemoteServer server, int pageSize) {

    public static final String V1 = "v1/cs/configs";
    public static final String V3 = "v3/admin/cs/config";
    public static final String GRAY = V3 + "/gray";

    /** As the condition of a write, only an absent text passes it. */
    private static final String NO_MD5 = "0".repeat(32);

    /** Reads each list as one page if it can. */
    public ConfigClient(RemoteServer server) {
        this(server, RemoteServer.PAGE_SIZE);
    }

    /**
     * @param tenant the namespace as that server spells it
     * @param tags empty before Nacos 3.1, whose list lacks them
     */
    public record Listed(
            ConfigKey key, String tenant, boolean present, String md5, String type, String application, String tags) {

        public boolean isAi() {
            return NacosOwn.isAi(key, List.of(tags.split(",", -1)));
        }
    }

    /** Before Nacos 3, {@code public} is another namespace than the default one. Its entries come last. */
    public List<Listed> list(String namespace) throws RemoteException, InterruptedException {
        List<Listed> rows = new ArrayList<>(rows(tenant(namespace), "accurate"));
        if (!tenant(namespace).equals(namespace)) {
            rows(namespace, "accurate").stream()
                    .filter(row -> row.tenant().equals(namespace))
                    .forEach(rows::add);
        }
        return rows;
    }

    /** Like {@link #list}, with the first row of each key. */
    public Map<ConfigKey, Listed> index(String namespace) throws RemoteException, InterruptedException {
        Map<ConfigKey, Listed> index = new HashMap<>();
        list(namespace).forEach(row -> index.putIfAbsent(row.key(), row));
        return index;
    }

    /** Returns the namespaces that have entries, created or not. */
    public Set<String> namespaces() throws RemoteException, InterruptedException {
        Set<String> namespaces = new TreeSet<>();
        rows("*", "blur").forEach(row -> namespaces.add(row.key().namespace()));
        return namespaces;
    }

    /** Returns the row under which an absent entry would be listed. */
    public Listed place(ConfigKey key) {
        return new Listed(key, tenant(key.namespace()), false, "", "", "", "");
    }

    private String tenant(String namespace) {
        return !server.speaksV3() && namespace.equals(ServiceKey.DEFAULT_NAMESPACE) ? "" : namespace;
    }

    private List<Listed> rows(String tenant, String search) throws RemoteException, InterruptedException {
        Call call = listing(tenant).with("search", search);
        if (server.product() == RemoteServer.Product.REGISTRY && search.equals("accurate")) {
            // An entry that the user may not read must not pass for a deleted one.
            call = call.with("complete", true);
        }
        return server.list(call, pageSize, this::row, row -> List.of(row.key(), row.tenant()));
    }

    public Call listing(String tenant) {
        return server.speaksV3()
                ? Call.get(V3 + "/list").with("namespaceId", tenant)
                : Call.get(V1).with("dataId", "").with("group", "").with("tenant", tenant);
    }

    private Listed row(JsonNode row) throws RemoteException {
        boolean v3 = server.speaksV3();
        String tenant = Json.text(row, v3 ? "namespaceId" : "tenant");
        String text = v3 ? null : StoredText.of(row);
        return new Listed(
                new ConfigKey(tenant, Json.required(row, v3 ? "groupName" : "group"), Json.required(row, "dataId")),
                tenant,
                true,
                text == null ? Json.text(row, "md5") : ConfigOperator.md5(text),
                Json.text(row, "type"),
                Json.text(row, "appName"),
                Json.text(row, "configTags"));
    }

    public String path() {
        return server.speaksV3() ? V3 : V1;
    }

    public Call about(String method, String path, ConfigKey key) {
        return about(method, path, place(key));
    }

    public Call about(String method, String path, Listed entry) {
        return Call.of(method, path)
                .with("dataId", entry.key().dataId())
                .with(server.speaksV3() ? "groupName" : "group", entry.key().group())
                .with(server.speaksV3() ? "namespaceId" : "tenant", entry.tenant());
    }

    /** Returns a call that asks about many entries. */
    public static Call naming(String path, String namespace, List<ConfigKey> keys) {
        Utf8Json names = new Utf8Json().beginArray();
        keys.forEach(key -> names.beginObject()
                .field("groupName", key.group())
                .field("dataId", key.dataId())
                .endObject());
        return Call.of("POST", V3 + path)
                .with("namespaceId", namespace)
                .withJson(names.endArray())
                .asRead();
    }

    /** Returns the versions of an entry and of its gray releases, the newest first. */
    public List<Entry> versions(Listed entry) throws RemoteException, InterruptedException {
        Call call = server.speaksV3()
                ? about("GET", "v3/admin/cs/history/list", entry)
                : about("GET", "v1/cs/history", entry).with("search", "accurate");
        return server.list(call, Entry::new, Entry::id).stream()
                .sorted(Comparator.comparingLong(Entry::id).reversed())
                .toList();
    }

    public JsonNode version(Listed entry, long id) throws RemoteException, InterruptedException {
        String path = server.speaksV3() ? "v3/admin/cs/history" : "v1/cs/history";
        return server.call(about("GET", path, entry).with("nid", id));
    }

    /** Like {@link #version}, but returns null if it has expired since it was listed. */
    public @Nullable JsonNode findVersion(Listed entry, long id) throws RemoteException, InterruptedException {
        try {
            JsonNode version = version(entry, id);
            return Json.text(version, "content").isBlank() ? null : version;
        } catch (RemoteException e) {
            if (!server.speaksV3() || e.status() != 400) {
                throw e;
            }
            return null;
        }
    }

    /** {@code fields} are named as in v3. Here and below, {@code md5} is that of the replaced text, or null for none. */
    public Call publication(Listed entry, Map<String, String> fields, @Nullable String md5) {
        Map<String, String> params = new HashMap<>(fields);
        if (!server.speaksV3()) {
            params.put("config_tags", params.remove("configTags"));
        }
        if (!isNacos() && "".equals(params.get("appName"))) {
            params.put("clearAppName", "true");
        }
        return ifUnchanged(about("POST", path(), entry).with(params), md5);
    }

    /** Fails if a server of this project would refuse such a publication, or so many new entries. Nacos cannot tell. */
    public void check(Listed entry, Map<String, String> fields, int newEntries)
            throws RemoteException, InterruptedException {
        if (!isNacos()) {
            server.call(about("POST", V3 + "/check", entry)
                    .with(fields)
                    .with("newEntries", newEntries)
                    .asRead());
        }
    }

    public Call removal(Listed entry, String md5) {
        return ifUnchanged(about("DELETE", path(), entry), md5);
    }

    private Call ifUnchanged(Call call, @Nullable String md5) {
        if (isNacos()) {
            return md5 == null ? call : call.withHeaders(Map.of("casMd5", md5));
        }
        return call.with("casMd5", md5 == null ? NO_MD5 : md5);
    }

    /** The following calls for gray releases are only for a server of this project. */
    public boolean isNacos() {
        return server.product() != RemoteServer.Product.REGISTRY;
    }

    /** Returns the gray releases of a namespace, without their texts. */
    public List<Entry> releases(String namespace) throws RemoteException, InterruptedException {
        return server.list(
                Call.get(GRAY + "/list").with("namespaceId", namespace),
                Entry::new,
                row -> List.of(row.name(), row.field("grayName")));
    }

    public List<Entry> releases(ConfigKey key) throws RemoteException, InterruptedException {
        JsonNode rows = server.call(about("GET", GRAY, key));
        return rows.valueStream().map(Entry::new).toList();
    }

    public Optional<Entry> release(ConfigKey key, String name, boolean consistent)
            throws RemoteException, InterruptedException {
        Call call = about("GET", GRAY, key).with("grayName", name).with("consistent", consistent);
        // A server of 2.0.0 answers with a list. That goes in 2.2.0.
        return Optional.ofNullable(server.find(call))
                .map(row -> row.isArray() ? row.get(0) : row)
                .map(Entry::new);
    }

    public Call releaseChange(ConfigKey key, GrayRule rule, @Nullable String md5) {
        return ifUnchanged(about("PUT", GRAY, key).with(params(rule)), md5);
    }

    public Call releaseStop(ConfigKey key, String name, String md5) {
        return ifUnchanged(about("DELETE", GRAY, key).with("grayName", name), md5);
    }

    public static Map<String, String> params(GrayRule rule) {
        return Map.of("grayName", rule.name(), rule.kind().parameter(), rule.expression());
    }
}
