package io.registry.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls below {@code /v3/admin/cs/config}, with archives and JSON as bodies. */
record Entries(AdminApi api) {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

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
        api.call("POST", entry(namespace, name) + "&content=" + AdminApi.encode(text) + more);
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
        return JsonMapper.shared()
                .readTree(succeeded(send(path, "application/zip", zip)))
                .required("data");
    }

    byte[] export(String query) {
        return succeeded(send(request("/export?" + query)));
    }

    HttpResponse<byte[]> send(String path, String type, byte[] body) {
        return send(request(path).header("Content-Type", type).POST(HttpRequest.BodyPublishers.ofByteArray(body)));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(api.server().url("/v3/admin/cs/config" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", api.authorization());
    }

    private static HttpResponse<byte[]> send(HttpRequest.Builder request) {
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                .join();
    }

    static byte[] succeeded(HttpResponse<byte[]> response) {
        assertThat(response.statusCode())
                .as(() -> new String(response.body(), StandardCharsets.UTF_8))
                .isEqualTo(200);
        return response.body();
    }
}
