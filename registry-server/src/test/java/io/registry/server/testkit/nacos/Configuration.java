package io.registry.server.testkit.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.sun.net.httpserver.Headers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The database of Nacos 3.3, and the administrator's calls about it: namespaces, entries, gray releases and their history.
 * Like Nacos it lists no gray releases, begins with bookkeeping of its own, and erases a schema that a publication omits.
 */
final class Configuration {

    private static final String CONFIG = " /v3/admin/cs/config";
    private static final Answer DONE = Answer.of(true);
    private static final Answer ABSENT = Answer.refusal(404, 20_004);

    /** @param release empty for the base text */
    private record Key(String namespace, String group, String dataId, String release) {
        Key named(String name) {
            return new Key(namespace, group, dataId, name);
        }
    }

    private record Version(Key key, ObjectNode row) {}

    private final Map<String, Map<String, String>> namespaces = new LinkedHashMap<>();
    private final Map<Key, ObjectNode> texts = new LinkedHashMap<>();
    private final List<Version> history = new ArrayList<>();

    Configuration() {
        create(Map.of("namespaceId", "public", "namespaceName", "public", "namespaceDesc", "Default Namespace"));
        for (String namespace : List.of("public", "_nacos_internal_")) {
            put(new Key(namespace, "nacos_internal", "lease", ""), Map.of("content", "1"), null);
        }
    }

    /** Returns null for a call that is not about these. */
    @Nullable
    Answer answer(String call, Map<String, String> params, Headers headers) {
        Key base = new Key(
                params.getOrDefault("namespaceId", "public"),
                params.getOrDefault("groupName", ""),
                params.getOrDefault("dataId", ""),
                "");
        Key named = base.named(params.getOrDefault("grayName", ""));
        return switch (call) {
            case "GET /v3/admin/core/namespace/list" -> Answer.of(List.copyOf(namespaces.values()));
            case "POST /v3/admin/core/namespace", "PUT /v3/admin/core/namespace" -> create(params);
            case "GET" + CONFIG + "/list" -> list(base.namespace());
            case "GET" + CONFIG -> read(base);
            case "GET" + CONFIG + "/beta" -> read(base.named("beta"));
            case "GET" + CONFIG + "/gray" -> read(named);
            case "POST" + CONFIG -> publish(base, params, headers);
            case "POST" + CONFIG + "/gray" ->
                put(
                        named,
                        params,
                        rule(
                                params.getOrDefault("grayType", "tagv2"),
                                params.getOrDefault("grayVersion", ""),
                                params.getOrDefault("grayRuleExp", ""),
                                Integer.parseInt(params.getOrDefault("grayPriority", "0"))));
            case "DELETE" + CONFIG -> remove(base.named(params.getOrDefault("tag", "")));
            case "DELETE" + CONFIG + "/beta" -> remove(base.named("beta"));
            case "DELETE" + CONFIG + "/gray" -> remove(named);
            case "GET /v3/admin/cs/history/list" ->
                Answer.page(versions(base)
                        .map(row -> row.deepCopy()
                                .putNull("md5")
                                .without(List.of("content", "encryptedDataKey", "grayName")))
                        .toList());
            case "GET /v3/admin/cs/history" ->
                versions(base)
                        .filter(row -> row.get("id").asString().equals(params.get("nid")))
                        .findFirst()
                        .map(Answer::of)
                        .orElse(Answer.refusal(400, 20_002));
            default -> null;
        };
    }

    private Answer create(Map<String, String> params) {
        String id = params.getOrDefault("namespaceId", "");
        namespaces.put(
                id,
                Map.of(
                        "namespace", id,
                        "namespaceShowName", params.getOrDefault("namespaceName", ""),
                        "namespaceDesc", params.getOrDefault("namespaceDesc", "")));
        return DONE;
    }

    private Answer list(String namespace) {
        return Answer.page(texts.entrySet().stream()
                .filter(each -> each.getKey().release().isEmpty())
                .filter(each ->
                        namespace.equals("*") || namespace.equals(each.getKey().namespace()))
                .map(each -> each.getValue().deepCopy().without(List.of("content", "encryptedDataKey", "schema")))
                .toList());
    }

    private Answer read(Key key) {
        ObjectNode row = texts.get(key);
        return row == null ? ABSENT : Answer.of(row);
    }

    private Answer publish(Key base, Map<String, String> params, Headers headers) {
        String addresses = headers.getFirst("betaIps");
        if (addresses != null) {
            return put(base.named("beta"), params, rule("beta", "1.0.0", addresses, Integer.MAX_VALUE));
        }
        String tag = params.get("tag");
        if (tag != null) {
            return put(base.named("tag_" + tag), params, rule("tag", "1.0.0", tag, Integer.MAX_VALUE - 1));
        }
        String expected = headers.getFirst("casMd5");
        ObjectNode before = texts.get(base);
        return expected != null
                        && before != null
                        && !before.get("md5").asString().equals(expected)
                ? Answer.refusal(500, 20_005)
                : put(base, params, null);
    }

    private static String rule(String type, String version, String expression, int priority) {
        return Node.JSON
                .createObjectNode()
                .put("type", type)
                .put("version", version)
                .put("expr", expression)
                .put("priority", priority)
                .toString()
                .replace("=", "\\u003d")
                .replace("&", "\\u0026");
    }

    @SuppressWarnings("deprecation") // The protocol has MD5.
    private Answer put(Key key, Map<String, String> params, @Nullable String rule) {
        String text = params.getOrDefault("content", "");
        ObjectNode row = Node.JSON
                .createObjectNode()
                .put("id", Integer.toString(history.size() + 1))
                .put("namespaceId", key.namespace())
                .put("groupName", key.group())
                .put("dataId", key.dataId())
                .put("content", text)
                .put("md5", Hashing.md5().hashString(text, UTF_8).toString())
                .put("appName", params.getOrDefault("appName", ""))
                .put("modifyTime", System.currentTimeMillis());
        if (rule == null) {
            row.put("type", params.getOrDefault("type", "text")).put("encryptedDataKey", "");
            Stream.of("desc", "configTags", "schema").forEach(name -> row.put(name, params.get(name)));
        } else {
            row.put("grayName", key.release())
                    .put("grayRule", rule)
                    .putNull("type")
                    .putNull("encryptedDataKey");
        }
        ObjectNode before = texts.put(key, row);
        // The version of a change has the text that it has replaced.
        remember(key, before == null ? "I" : "U", Objects.requireNonNullElse(before, row));
        return DONE;
    }

    private Answer remove(Key key) {
        ObjectNode before = texts.remove(key);
        if (before != null) {
            remember(key, "D", before);
        }
        return DONE;
    }

    private void remember(Key key, String operation, ObjectNode row) {
        ObjectNode version = row.deepCopy()
                .retain("namespaceId", "groupName", "dataId", "content", "md5", "appName", "grayName")
                .put("id", Integer.toString(history.size() + 1))
                .put("opType", operation + " ".repeat(9))
                .put("publishType", key.release().isEmpty() ? "formal" : "gray")
                .put("encryptedDataKey", "")
                .put("srcIp", "127.0.0.1")
                .put("modifyTime", System.currentTimeMillis());
        history.add(new Version(key.named(""), version));
    }

    /** The newest comes first. */
    private Stream<ObjectNode> versions(Key base) {
        return history.stream()
                .filter(version -> version.key().equals(base))
                .map(Version::row)
                .sorted(Comparator.comparingInt(row -> -row.get("id").asInt()));
    }
}
