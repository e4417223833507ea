package io.registry.server.console;

import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import tools.jackson.databind.JsonNode;

/** Calls below {@code /v3/admin/cs/config}, with archives and JSON as bodies. */
record Entries(AdminApi api) {

    /** Ten entries, exported by Nacos. */
    static byte[] nacosExport() throws IOException {
        try (InputStream in = Objects.requireNonNull(Entries.class.getResourceAsStream("/config/export-2.5.1.zip"))) {
            return in.readAllBytes();
        }
    }

    /** Takes names and contents in turn. Each character is one byte. */
    static byte[] zip(String... files) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(out)) {
            for (int i = 0; i < files.length; i += 2) {
                zip.putNextEntry(new ZipEntry(files[i]));
                zip.write(files[i + 1].getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        return out.toByteArray();
    }

    /** {@code name} is {@code group/dataId}. */
    void publish(String namespace, String name, String text, String more) {
        api.call("POST", entry(namespace, name) + "&content=" + Http.encode(text) + more);
    }

    String field(String namespace, String name, String field) {
        return api.get(entry(namespace, name)).path(field).asString();
    }

    private static String entry(String namespace, String name) {
        return "admin/cs/config?namespaceId=" + namespace + "&groupName=" + name.replace("/", "&dataId=");
    }

    int count(String namespace) {
        return api.get("admin/cs/config/list?pageSize=1&namespaceId=" + namespace)
                .path("totalCount")
                .asInt();
    }

    JsonNode upload(String path, byte[] zip) {
        return send(path, "application/zip", zip).data();
    }

    byte[] export(String query) {
        return api.http().get("/v3/admin/cs/config/export?" + query).expect(200).bytes();
    }

    Response send(String path, String type, byte[] body) {
        return api.http().body(type, body).post("/v3/admin/cs/config" + path);
    }
}
