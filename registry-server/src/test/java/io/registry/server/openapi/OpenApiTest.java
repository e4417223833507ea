package io.registry.server.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Route;
import io.registry.server.http.Routes;
import io.registry.server.http.Watch;
import io.registry.server.replay.PinnedScript;
import io.registry.server.replay.PinnedScript.Exchange;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code docs/openapi.json} is what the routes declare, and what they declare is what the server does. */
@ExtendWith(SharedServer.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("node")
class OpenApiTest {

    private static final Path FILE = Path.of("../docs/openapi.json");
    private static final String REWRITE = "tests.openapi.rewrite";
    private static final String SPECIFICATION = "https://spec.openapis.org/oas/";

    /** A JSON string, or a mask outside of one. */
    private static final Pattern STRING_OR_MASK = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|<[^>]+>");

    /** A body that is absent, or whose end is masked. */
    private static final Pattern INCOMPLETE = Pattern.compile("^$|\\{<\\w+>$");

    /** A few calls report a failure with status 200, and a code of five digits in the envelope. */
    private static final Pattern FAILED = Pattern.compile("\n\\{\"code\":\\d{5},\"message\"");

    /** A recording sends this, although only v1 reads it. */
    private static final String NOT_READ = "POST /v3/admin/cs/config/import import: not declared";

    private final TestServer server;
    private final Routes routes;
    private final ObjectNode document;

    OpenApiTest(TestServer server) {
        this.server = server;
        this.routes = server.bean(Routes.class);
        this.document = OpenApiDocument.of(routes.all());
    }

    @Test
    void theFileIsCurrent() throws IOException {
        String rendered = JsonLayout.print(document);
        if (Boolean.getBoolean(REWRITE)) {
            Files.writeString(FILE, rendered);
        }

        assertThat(Files.readString(FILE).replace("\r\n", "\n"))
                .withFailMessage(
                        "docs/openapi.json differs from the routes. Rewrite it, and review the difference:%n"
                                + "mvn test -pl registry-server -am -Dtest=OpenApiTest -D%s",
                        REWRITE)
                .isEqualTo(rendered);
    }

    @Test
    void releasedRoutesStayWatchable() {
        assertThat(paths(Watch.LOCAL))
                .containsExactlyInAnyOrder(
                        "/v3/admin/ns/catalog",
                        "/v3/admin/ns/catalog/applications",
                        "/v3/admin/ns/catalog/service",
                        "/v3/admin/ns/hosts",
                        "/v3/admin/ns/service",
                        "/v3/admin/ns/drain/list",
                        "/v3/admin/ns/zone/list",
                        "/v3/admin/ns/traffic",
                        "/v3/admin/ns/traffic/list",
                        "/v3/admin/ns/traffic/status",
                        "/v3/admin/ns/check",
                        "/v3/admin/ns/check/list",
                        "/v3/admin/ns/hold/list",
                        "/v3/admin/ns/override/list",
                        "/v3/admin/cs/config/list",
                        "/v3/admin/cs/config/gray",
                        "/v3/admin/cs/config/gray/list",
                        "/v3/admin/cs/history/list",
                        "/v3/admin/cs/history/deleted",
                        "/v3/auth/source/list",
                        "/v3/auth/user/list",
                        "/v3/auth/role/list",
                        "/v3/auth/permission/list",
                        "/v3/auth/token/list",
                        "/v3/auth/account",
                        "/v3/auth/account/list",
                        "/v3/auth/role/definition/list",
                        "/v3/auth/key");
        assertThat(paths(Watch.ACROSS_MEMBERS))
                .containsExactlyInAnyOrder(
                        "/v3/admin/ns/address",
                        "/v3/admin/ns/consumers",
                        "/v3/admin/ns/explain",
                        "/v3/admin/ns/graph",
                        "/v3/admin/ns/checks",
                        "/v3/admin/ns/history",
                        "/v3/admin/core/state/summary",
                        "/v3/admin/core/state/problems",
                        "/v3/admin/core/access/denials",
                        "/v3/admin/core/mirror",
                        "/v3/admin/cs/config/listeners");
    }

    private List<String> paths(Watch watch) {
        return routes.all().stream()
                .filter(route -> route.watch() == watch)
                .map(Route::path)
                .toList();
    }

    @Test
    void everyRouteIsDescribed() {
        List<String> gaps = new ArrayList<>();
        for (Route route :
                routes.all().stream().filter(each -> !each.isCatchAll()).toList()) {
            String name = route.method() + " " + route.path();
            if (route.operation().summary().isBlank()) {
                gaps.add(name + ": no summary");
            }
            if (route.operation().responses().isEmpty()) {
                gaps.add(name + ": no response");
            }
            if (route.operation().parameters().stream()
                    .anyMatch(param -> param.description().isBlank())) {
                gaps.add(name + ": a parameter without description");
            }
            long variables = route.path().chars().filter(c -> c == '{').count();
            if (operation(route).path("parameters").findValuesAsString("in").stream()
                            .filter("path"::equals)
                            .count()
                    != variables) {
                gaps.add(name + ": a path variable that is no parameter");
            }
        }

        assertThat(gaps).isEmpty();
        assertThat(document.findValuesAsString("operationId")).doesNotHaveDuplicates();
    }

    @Test
    void theOfficialSchemaAcceptsIt() {
        Schema official = SchemaRegistry.withDefaultDialect(
                        SpecificationVersion.DRAFT_2020_12,
                        registry -> registry.schemas(iri -> iri.startsWith(SPECIFICATION)
                                ? Resources.text(iri.replace(SPECIFICATION, "/openapi/"))
                                : null))
                .getSchema(SchemaLocation.of(SPECIFICATION + "3.1/schema-base/2025-09-15"));
        ObjectNode broken = document.deepCopy();
        broken.withObject("/components/schemas/Error").put("type", "record");
        broken.putObject("paths");

        assertThat(official.validate(document)).isEmpty();
        assertThat(official.validate(broken)).isNotEmpty();
        assertThat(document.findValuesAsString("$ref"))
                .allMatch(target -> document.at(target.substring(1)).isObject());
    }

    @Test
    void recordedResponsesFitTheirSchemas() {
        ObjectNode strict = document.deepCopy();
        strict.at("/components/schemas").forEach(schema -> ((ObjectNode) schema).put("additionalProperties", false));
        Schema root = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                .getSchema(strict);
        Set<String> misfits = new TreeSet<>();
        for (Exchange exchange : successes()) {
            Route route = route(Call.of(exchange));
            String[] headAndBody = Objects.requireNonNull(exchange.response()).split("\n", 2);
            String type = headAndBody[0].split("[ ;]", 3)[1];
            String body = headAndBody.length == 2 ? headAndBody[1] : "";
            String place = route.method() + " " + route.path() + ": ";
            JsonNode declared = operation(route).at("/responses/200/content").path(type);
            if (declared.isMissingNode() && !type.equals("-")) {
                misfits.add(place + type + " is not declared");
            } else if (type.equals("application/json")
                    && !declared.at("/schema/format").asString("").equals("binary")
                    && !INCOMPLETE.matcher(body).find()) {
                String schema = pointer(route) + "/responses/200/content/application~1json/schema";
                root.getSubSchema(SchemaLocation.Fragment.of(schema))
                        .validate(unmasked(body))
                        .forEach(error -> misfits.add(place + error.toString().replaceAll("/\\d+", "/*")));
            }
        }

        assertThat(misfits).isEmpty();
    }

    @Test
    void recordedCallsFitTheirParameters() {
        assertThat(misfits(successes().stream().map(Call::of).toList())).containsExactly(NOT_READ);
    }

    @Test
    void theCallsOfTheManualFitTheirParameters() throws IOException {
        List<Call> calls = new ArrayList<>(Call.in(Path.of("../README.md")));
        try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                calls.addAll(Call.in(page));
            }
        }
        calls.removeIf(call -> call.path().startsWith("/actuator/"));
        // A shell function gets this path as its argument. ProductionIT runs those calls.
        calls.removeIf(call -> call.path().equals("/v3/auth/$1"));

        assertThat(calls).isNotEmpty();
        assertThat(misfits(calls)).isEmpty();
    }

    @Test
    void theServerSendsItCompressedAndOnlyIfChanged() throws IOException {
        Http http = server.http().anonymous().header("Accept-Encoding", "gzip");

        Response first = http.get("/openapi.json");
        try (InputStream body = new GZIPInputStream(new ByteArrayInputStream(first.bytes()))) {
            assertThat(body).hasContent(Resources.text("/openapi.json"));
        }
        assertThat(http.header("Accept-Encoding", "gzip;q=0")
                        .get("/openapi.json")
                        .body())
                .isEqualTo(Resources.text("/openapi.json"));
        http.header("If-None-Match", first.header("ETag")).get("/openapi.json").expect(304);
    }

    /** Returns the parameters that are sent but not declared, or required but not sent. */
    private Set<String> misfits(List<Call> calls) {
        Set<String> misfits = new TreeSet<>();
        for (Call call : calls) {
            Route route = route(call);
            JsonNode form = operation(route).at("/requestBody/content/application~1x-www-form-urlencoded/schema");
            Set<String> declared = new HashSet<>(form.path("properties").propertyNames());
            Set<String> required = new HashSet<>();
            form.path("required").forEach(name -> required.add(name.asString()));
            for (JsonNode parameter : operation(route).path("parameters")) {
                declared.add(parameter.get("name").asString());
                if (parameter.has("required") && parameter.get("in").asString().equals("query")) {
                    required.add(parameter.get("name").asString());
                }
            }
            String place = route.method() + " " + route.path() + " ";
            call.parameters().stream()
                    .filter(name -> !declared.contains(name))
                    .forEach(name -> misfits.add(place + name + ": not declared"));
            required.removeAll(call.parameters());
            required.forEach(name -> misfits.add(place + name + ": declared as required"));
        }
        return misfits;
    }

    private List<Exchange> successes() {
        List<Exchange> successes =
                PinnedScript.parse(Resources.text("/replay/pinned.txt").lines().toList()).exchanges().stream()
                        .filter(exchange -> exchange.response() != null
                                && exchange.response().startsWith("200 ")
                                && !FAILED.matcher(exchange.response()).find())
                        .filter(exchange -> !route(Call.of(exchange)).isCatchAll())
                        .toList();
        assertThat(successes).isNotEmpty();
        return successes;
    }

    /** Puts a number in the place of each masked one. */
    private static JsonNode unmasked(String body) {
        return RecordJson.MAPPER.readTree(STRING_OR_MASK.matcher(body).replaceAll(match -> switch (match.group()) {
            case "<decimal>" -> "0.5";
            case "<other problems>" -> "";
            default -> match.group().startsWith("<") ? "1" : Matcher.quoteReplacement(match.group());
        }));
    }

    private Route route(Call call) {
        return Objects.requireNonNull(routes.find(call.method(), call.path()), () -> "no route for " + call);
    }

    private JsonNode operation(Route route) {
        return document.at(pointer(route));
    }

    private static String pointer(Route route) {
        return "/paths/" + route.path().replace("/", "~1") + "/"
                + route.method().toLowerCase(Locale.ROOT);
    }
}
