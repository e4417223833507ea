package io.registry.server.cli.transfer;

import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.StoredText;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Creates an entry together with its history. */
record History(ConfigClient source, ConfigClient target) {

    private static final int VERSIONS_MAX = 100;

    /** Of the texts of one entry's versions. With the present text they must fit into one request. */
    private static final int BYTES_MAX = 1 << 20;

    /** Nacos before 2.2 writes the offset without a colon. */
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS[XXX][XX]", Locale.ROOT);

    /** Takes the newest versions, without a gap between them. */
    void create(Pass pass, Listed listed, EntryCopy entry) throws RemoteException, InterruptedException {
        List<Map<String, Object>> versions = new ArrayList<>();
        // Nacos 3.0 marks the version of a gray release without naming it.
        List<Entry> rows = source.versions(listed).stream()
                .filter(row -> !row.field("publishType").equals("gray"))
                .toList();
        long bytes = 0;
        for (Entry row : rows) {
            JsonNode version = versions.size() < VERSIONS_MAX ? source.findVersion(listed, row.id()) : null;
            String text = version == null ? null : StoredText.of(version);
            bytes += text == null ? 0 : text.getBytes(StandardCharsets.UTF_8).length;
            if (version == null || text == null || bytes > BYTES_MAX) {
                pass.note(EntryCopy.item(listed.key()) + " has only its newest " + versions.size() + " of "
                        + rows.size() + " versions");
                break;
            }
            versions.add(0, change(version, entry));
        }
        target.server()
                .call(target.about("POST", "v3/admin/cs/history/import", listed.key())
                        .withJson(Map.of("entry", entry.fields(), "versions", versions)));
    }

    private static Map<String, Object> change(JsonNode version, EntryCopy present) throws RemoteException {
        return Map.of(
                "opType", new Entry(version).operation(),
                "entry", content(version, present),
                "srcUser", Json.text(version, "srcUser"),
                "srcIp", Json.text(version, "srcIp"),
                "modifyTime", millis(version.path(version.has("modifyTime") ? "modifyTime" : "lastModifiedTime")));
    }

    /** Before Nacos 2.5 a version has no type, description or tags. A rollback then keeps the present ones. */
    private static Map<String, String> content(JsonNode version, EntryCopy present) throws RemoteException {
        if (Json.text(version, "extInfo").isEmpty()) {
            Map<String, String> now = present.fields();
            return EntryCopy.fields(
                    version,
                    now.getOrDefault("type", ""),
                    now.getOrDefault("desc", ""),
                    now.getOrDefault("configTags", ""));
        }
        JsonNode then = Json.embedded(version, "extInfo");
        return EntryCopy.fields(
                version, Json.text(then, "type"), Json.text(then, "c_desc"), Json.text(then, "config_tags"));
    }

    private static long millis(JsonNode time) throws RemoteException {
        try {
            return time.isNumber()
                    ? time.asLong(0)
                    : OffsetDateTime.parse(time.asString(""), TIME).toInstant().toEpochMilli();
        } catch (DateTimeParseException e) {
            throw RemoteException.unusable("time of a version: " + e.getParsedString() + " (expected: ISO 8601)");
        }
    }
}
