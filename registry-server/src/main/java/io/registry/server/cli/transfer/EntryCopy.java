package io.registry.server.cli.transfer;

import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.remote.Call;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import io.registry.server.remote.StoredText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A configuration entry as a transfer compares and copies it.
 *
 * @param fields the parameters of a publication, as this project would store them
 * @param extras those of the {@link #EXTRAS} that it has, which are neither compared nor copied
 */
record EntryCopy(Map<String, String> fields, Map<String, String> extras, String md5, long modifiedMillis) {

    /** What only Nacos keeps about an entry. A publication erases each one that it does not repeat. */
    private static final List<String> EXTRAS = List.of("effect", "schema", "use");

    static Map<String, String> extras(UnaryOperator<String> valueOf) {
        Map<String, String> extras = new TreeMap<>();
        EXTRAS.forEach(name -> extras.put(name, valueOf.apply(name)));
        extras.values().removeIf(String::isBlank);
        return extras;
    }

    static Item item(ConfigKey key) {
        return new Item(Item.Kind.ENTRY, ImportMark.name(key));
    }

    private static String type(String stated) {
        return Objects.requireNonNullElse(ConfigOperator.type(stated), ConfigEdit.PLAIN_TEXT);
    }

    /** Returns the start of the fingerprint, which covers all that a list shows; empty for an absent entry. */
    static String outline(Listed row) {
        return row.present()
                ? outline(row.md5(), type(row.type()), row.application().strip())
                : "";
    }

    private static String outline(String md5, String type, String application) {
        return md5 + "." + Values.digest(Map.of("type", type, "appName", application)) + ".";
    }

    static Values values(@Nullable EntryCopy entry) {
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

    /** Returns null if the entry is absent. The clients' call would not do: it may return the text of a beta. */
    static @Nullable EntryCopy read(ConfigClient side, Listed entry) throws RemoteException, InterruptedException {
        RemoteServer server = side.server();
        Call call = side.about("GET", side.path(), entry);
        JsonNode detail = server.speaksV3() ? server.find(call) : server.call(call.with("show", "all"));
        return detail == null || detail.isMissingNode() ? null : of(detail);
    }

    static EntryCopy of(JsonNode detail) throws RemoteException {
        String md5 = Json.text(detail, "md5");
        String actual = ConfigOperator.md5(Json.required(detail, "content"));
        return new EntryCopy(
                fields(detail),
                extras(name -> Json.text(detail, name)),
                md5.matches("[0-9a-f]{32}") ? md5 : actual,
                detail.path("modifyTime").asLong(0));
    }

    private static Map<String, String> fields(JsonNode row) throws RemoteException {
        return fields(row, Json.text(row, "type"), Json.text(row, "desc"), Json.text(row, "configTags"));
    }

    static Map<String, String> fields(JsonNode row, String type, String description, String tags)
            throws RemoteException {
        return fields(
                storedText(row),
                type,
                Json.text(row, "appName"),
                description,
                tags,
                Json.text(row, "encryptedDataKey"));
    }

    static Map<String, String> fields(
            String text, String type, String application, String description, String tags, String dataKey) {
        return Map.of(
                "content", text,
                "type", type(type),
                "appName", application.strip(),
                "desc", description.strip(),
                "configTags", String.join(",", new TreeSet<>(ConfigOperator.tags(tags))),
                "encryptedDataKey", dataKey);
    }

    static String storedText(JsonNode row) throws RemoteException {
        String text = StoredText.of(row);
        if (text == null) {
            throw RemoteException.unusable(
                    "it is decrypted by a plug-in other than aes; publish it again with a client that encrypts");
        }
        return text;
    }

    /** Publishes it, unless the target's text has changed since it was read as {@code before}. */
    void write(ConfigClient target, Listed place, @Nullable EntryCopy before)
            throws RemoteException, InterruptedException {
        // The target would answer that a parameter is missing.
        if (fields.getOrDefault("content", "").isBlank()) {
            throw RemoteException.unusable("its text is empty or blank, which an entry cannot be");
        }
        target.server()
                .call(
                        before == null
                                ? target.publication(place, fields, null)
                                : target.publication(place, fields, before.md5())
                                        .with(before.extras()));
    }

    @Override
    public String toString() {
        return md5;
    }
}
