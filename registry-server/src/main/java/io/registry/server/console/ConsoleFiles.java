package io.registry.server.console;

import com.google.common.hash.Hashing;
import io.registry.server.http.Access;
import io.registry.server.http.Gate;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Operation;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the console and {@code openapi.json} from the class path. A file is read and compressed on first use; browsers
 * revalidate it by its ETag, so an upgrade takes effect with the next page load.
 */
final class ConsoleFiles {
    private static final Pattern PATH =
            Pattern.compile("/console(?:/[\\w-]{1,40}){1,4}(?:\\.[a-z0-9]{1,8}){0,2}\\.(js|css|svg)");
    private static final Map<String, String> TYPES =
            Map.of("js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");
    private static final String HTML = "text/html";
    private static final String OPEN_API = "/openapi.json";
    private static final Response TO_PAGE = Response.bare(302, "").with(Map.of("Location", "./"));
    private static final byte[] NOTHING = {};

    private record Loaded(String tag, Response plain, Response compressed) {}

    private final Map<String, Loaded> loaded = new ConcurrentHashMap<>();

    void addTo(Routes routes) {
        List.of("/", "/index.html", "/console", OPEN_API)
                .forEach(prefix -> routes.mount(prefix, NacosDialect.V1, Gate.OPEN));
        routes.under("", Access.OPEN)
                .get("/", pageOperation())
                .get("/index.html", redirectOperation())
                .get("/console/{**}", fileOperation())
                .get(OPEN_API, openApiOperation());
    }

    private static Operation redirectOperation() {
        return Operation.of("Redirects to the console's page.", call -> TO_PAGE).returnsFile(HTML);
    }

    private Operation pageOperation() {
        return Operation.of("Returns the console's page.", this::page).returnsFile(HTML);
    }

    private Response page(HttpCall call) {
        return serve(call, "/console/index.html", HTML);
    }

    private Operation fileOperation() {
        return Operation.of("Returns a file of the console.", this::file).returnsFile("*/*");
    }

    private Response file(HttpCall call) {
        Matcher path = PATH.matcher(call.path());
        return path.matches() ? serve(call, call.path(), Objects.requireNonNull(TYPES.get(path.group(1)))) : missing();
    }

    private Operation openApiOperation() {
        return Operation.of("Returns this description of the API.", this::openApi)
                .returnsBare(Map.class, String.class, Object.class);
    }

    private Response openApi(HttpCall call) {
        return serve(call, OPEN_API, "application/json");
    }

    private Response serve(HttpCall call, String path, String type) {
        Loaded file = loaded.computeIfAbsent(path, any -> load(path, type + ";charset=UTF-8"));
        if (file == null) {
            return missing();
        }
        if (call.header("If-None-Match").contains(file.tag())) {
            return Response.bare(304, "").with(file.plain().headers());
        }
        return call.acceptsGzip() ? file.compressed() : file.plain();
    }

    private static Response missing() {
        return Response.text(404, "the console has no such file");
    }

    private static @Nullable Loaded load(String path, String type) {
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(path)) {
            if (in == null) {
                return null;
            }
            byte[] bytes = in.readAllBytes();
            ByteArrayOutputStream compressed = new ByteArrayOutputStream();
            try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
                out.write(bytes);
            }
            String tag = "W/\"" + Hashing.sha256().hashBytes(bytes).toString().substring(0, 16) + "\"";
            Map<String, String> headers = Map.of("ETag", tag, "Cache-Control", "no-cache", "Vary", "Accept-Encoding");
            Map<String, String> gzip = new HashMap<>(headers);
            gzip.put("Content-Encoding", "gzip");
            return new Loaded(
                    tag,
                    new Response(200, type, headers, NOTHING, bytes, NOTHING),
                    new Response(200, type, gzip, NOTHING, compressed.toByteArray(), NOTHING));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
