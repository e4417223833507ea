package io.registry.server.remote;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * A request to another server.
 *
 * @param path below the context path, without a slash at its start
 * @param params sent as a form with POST and PUT, unless there is a JSON body; otherwise in the query
 * @param json a value that is sent as the JSON body, or null
 */
public record Call(
        String method,
        String path,
        Map<String, String> params,
        Map<String, String> headers,
        @Nullable Object json) {

    public static Call of(String method, String path) {
        return new Call(method, path, Map.of(), Map.of(), null);
    }

    public static Call get(String path) {
        return of("GET", path);
    }

    public Call with(String name, Object value) {
        return with(Map.of(name, value.toString()));
    }

    public Call with(Map<String, String> more) {
        Map<String, String> all = new LinkedHashMap<>(params);
        all.putAll(more);
        return new Call(method, path, all, headers, json);
    }

    public Call withHeaders(Map<String, String> newHeaders) {
        return new Call(method, path, params, newHeaders, json);
    }

    public Call withJson(Object body) {
        return new Call(method, path, params, headers, body);
    }

    HttpRequest.Builder request(URI base) {
        String encoded = params.entrySet().stream()
                .map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        boolean form = json == null && (method.equals("POST") || method.equals("PUT"));
        HttpRequest.Builder request =
                HttpRequest.newBuilder(base.resolve(form || encoded.isEmpty() ? path : path + "?" + encoded));
        headers.forEach(request::header);
        if (json != null) {
            return request.header("Content-Type", "application/json")
                    .method(
                            method,
                            HttpRequest.BodyPublishers.ofString(
                                    JsonMapper.shared().writeValueAsString(json)));
        }
        return form
                ? request.header("Content-Type", "application/x-www-form-urlencoded;charset=UTF-8")
                        .method(method, HttpRequest.BodyPublishers.ofString(encoded))
                : request.method(method, HttpRequest.BodyPublishers.noBody());
    }

    /** The parameters may hold secrets. */
    @Override
    public String toString() {
        return method + " /" + path;
    }
}
