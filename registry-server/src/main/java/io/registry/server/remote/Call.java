package io.registry.server.remote;

import io.registry.proto.json.Utf8Json;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * A request to another server.
 *
 * @param path below the context path, without a slash at its start
 * @param params sent as a form with POST and PUT, unless there is a body; otherwise in the query
 * @param body a file, a {@link Utf8Json}, a value that is sent as JSON, or null
 * @param repeatable whether the call changes nothing, so that it may be sent twice
 * @param timeout for sending it and the headers of the response, and again for a download; null for that of the endpoint
 */
public record Call(
        String method,
        String path,
        Map<String, String> params,
        Map<String, String> headers,
        @Nullable Object body,
        boolean repeatable,
        @Nullable Duration timeout) {

    public static Call of(String method, String path) {
        return new Call(method, path, Map.of(), Map.of(), null, method.equals("GET"), null);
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
        return new Call(method, path, all, headers, body, repeatable, timeout);
    }

    public Call withHeaders(Map<String, String> newHeaders) {
        return new Call(method, path, params, newHeaders, body, repeatable, timeout);
    }

    public Call withJson(Object value) {
        return new Call(method, path, params, headers, value, repeatable, timeout);
    }

    public Call withFile(Path file) {
        return new Call(method, path, params, headers, file, repeatable, timeout);
    }

    public Call withTimeout(Duration max) {
        return new Call(method, path, params, headers, body, repeatable, max);
    }

    /** Marks a POST that changes nothing. */
    public Call asRead() {
        return new Call(method, path, params, headers, body, true, timeout);
    }

    HttpRequest.Builder request(URI base) throws IOException {
        String encoded = params.entrySet().stream()
                .map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        boolean form = body == null && (method.equals("POST") || method.equals("PUT"));
        HttpRequest.Builder request =
                HttpRequest.newBuilder(base.resolve(form || encoded.isEmpty() ? path : path + "?" + encoded));
        headers.forEach(request::header);
        if (body instanceof Path file) {
            return request.header("Content-Type", "application/octet-stream")
                    .method(method, HttpRequest.BodyPublishers.ofFile(file));
        }
        if (body != null) {
            byte[] json = body instanceof Utf8Json written
                    ? written.toBytes()
                    : JsonMapper.shared().writeValueAsBytes(body);
            return request.header("Content-Type", "application/json")
                    .method(method, HttpRequest.BodyPublishers.ofByteArray(json));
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
