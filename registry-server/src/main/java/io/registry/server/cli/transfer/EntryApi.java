package io.registry.server.cli.transfer;

import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.remote.Call;
import io.registry.server.remote.EntryLists;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import io.registry.server.remote.RemoteServer.Product;
import io.registry.server.remote.StoredText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The calls about configuration entries of one side, in the version that it speaks. */
record EntryApi(RemoteServer server) {

    static final String V1 = "v1/cs/configs";
    static final String V3 = "v3/admin/cs/config";

    /** As the condition of a write, only an absent entry passes it. */
    static final String NO_MD5 = "0".repeat(32);

    /**
     * A row of a list.
     *
     * @param tenant the namespace as this server spells it
     * @param outline the start of its fingerprint, which covers all that a list shows; empty for an absent entry
     */
    record Listed(ConfigKey key, String tenant, String outline) {}

    /** @param fields the parameters of a publication, as this project would store them */
    record Entry(Map<String, String> fields, String md5, long modifiedMillis) {

        @Override
        public String toString() {
            return md5;
        }
    }

    static Item item(ConfigKey key) {
        return new Item(Item.Kind.ENTRY, ImportMark.name(key));
    }

    /** See {@link EntryLists#list}. */
    List<Listed> list(String namespace) throws RemoteException, InterruptedException {
        return new EntryLists(server)
                .list(namespace).stream()
                        .map(row -> new Listed(
                                row.key(),
                                row.tenant(),
                                outline(
                                        row.md5(),
                                        type(row.type()),
                                        row.application().strip())))
                        .toList();
    }

    /** Like {@link #list}, with the first row of each key. */
    Map<ConfigKey, Listed> index(String namespace) throws RemoteException, InterruptedException {
        Map<ConfigKey, Listed> index = new HashMap<>();
        list(namespace).forEach(row -> index.putIfAbsent(row.key(), row));
        return index;
    }

    private static String type(String stated) {
        return Objects.requireNonNullElse(ConfigOperator.type(stated), ConfigEdit.PLAIN_TEXT);
    }

    private static String outline(String md5, String type, String application) {
        return md5 + "." + Values.digest(Map.of("type", type, "appName", application)) + ".";
    }

    static Values values(@Nullable Entry entry) {
        if (entry == null) {
            return Values.ABSENT;
        }
        Map<String, String> fields = entry.fields();
        String outline = outline(
                ConfigOperator.md5(fields.getOrDefault("content", "")),
                fields.getOrDefault("type", ""),
                fields.getOrDefault("appName", ""));
        return new Values(fields, outline + Values.digest(fields), entry.modifiedMillis());
    }

    /** Returns the row under which a key would be listed. */
    Listed place(ConfigKey key) {
        return new Listed(key, new EntryLists(server).tenant(key.namespace()), "");
    }

    /** Adds the names of an entry to a call. */
    Call about(Listed entry, Call call) {
        return call.with("dataId", entry.key().dataId())
                .with(server.speaksV3() ? "groupName" : "group", entry.key().group())
                .with(server.speaksV3() ? "namespaceId" : "tenant", entry.tenant());
    }

    /** Returns null if the entry is absent. The clients' call would not do: it may return the text of a beta. */
    @Nullable
    Entry read(Listed entry) throws RemoteException, InterruptedException {
        JsonNode detail = server.speaksV3()
                ? server.find(about(entry, Call.get(V3)))
                : server.call(about(entry, Call.get(V1)).with("show", "all"));
        if (detail == null || detail.isMissingNode()) {
            return null;
        }
        String md5 = Json.text(detail, "md5");
        String actual = ConfigOperator.md5(Json.required(detail, "content"));
        return new Entry(
                fields(detail),
                md5.matches("[0-9a-f]{32}") ? md5 : actual,
                detail.path("modifyTime").asLong(0));
    }

    private static Map<String, String> fields(JsonNode row) throws RemoteException {
        return fields(row, Json.text(row, "type"), Json.text(row, "desc"), Json.text(row, "configTags"));
    }

    static Map<String, String> fields(JsonNode row, String type, String description, String tags)
            throws RemoteException {
        return Map.of(
                "content", storedText(row),
                "type", type(type),
                "appName", Json.text(row, "appName").strip(),
                "desc", description.strip(),
                "configTags", String.join(",", new TreeSet<>(ConfigOperator.tags(tags))),
                "encryptedDataKey", Json.text(row, "encryptedDataKey"));
    }

    static String storedText(JsonNode row) throws RemoteException {
        String text = StoredText.of(row);
        if (text == null) {
            throw RemoteException.unusable(
                    "it is decrypted by a plug-in other than aes; publish it again with a client that encrypts");
        }
        return text;
    }

    String path() {
        return server.speaksV3() ? V3 : V1;
    }

    /** Publishes an entry, unless its text has changed since it was read as {@code before}. */
    void write(Listed place, Entry entry, @Nullable Entry before) throws RemoteException, InterruptedException {
        Map<String, String> params = new HashMap<>(entry.fields());
        if (!server.speaksV3()) {
            params.put("config_tags", params.remove("configTags"));
        }
        boolean own = server.product() == Product.REGISTRY;
        if (own && "".equals(params.get("appName"))) {
            params.put("clearAppName", "true");
        }
        Call call = about(place, Call.of("POST", path())).with(params);
        server.call(before == null && !own ? call : ifUnchanged(call, before));
    }

    void delete(Listed place, Entry before) throws RemoteException, InterruptedException {
        server.call(ifUnchanged(about(place, Call.of("DELETE", path())), before));
    }

    private static Call ifUnchanged(Call call, @Nullable Entry before) {
        return call.withHeaders(Map.of("casMd5", before == null ? NO_MD5 : before.md5()));
    }
}
