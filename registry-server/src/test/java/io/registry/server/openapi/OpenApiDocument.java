package io.registry.server.openapi;

import static org.springframework.util.StringUtils.capitalize;

import io.registry.api.error.ErrorCode;
import io.registry.server.auth.Rule;
import io.registry.server.eureka.EurekaFeature;
import io.registry.server.http.Dialect;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Operation.Content;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Route;
import io.registry.server.http.StreamHandler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Renders routes as OpenAPI 3.1, into the parts that are written by hand in {@code openapi/frame.json}. */
final class OpenApiDocument {

    private static final JsonMapper JSON = RecordJson.MAPPER;
    private static final String MULTIPART = "multipart/form-data";
    private static final List<String> METHODS = List.of("GET", "POST", "PUT", "PATCH", "DELETE");

    /** Their parameters are shown as a form, since a URL is no place for a password or a long text. */
    private static final Set<String> FORM_METHODS = Set.of("POST", "PUT", "PATCH");

    /** Defaults that mean "no filter" or "no limit", and that no caller sends. */
    private static final Set<Object> STANDS_FOR_NONE = Set.of("", Integer.MAX_VALUE, Long.MAX_VALUE);

    private final ObjectNode document = (ObjectNode) JSON.readTree(Resources.text("/openapi/frame.json"));
    private final Schemas schemas = new Schemas();

    /** The tags with the expression that finds their paths. The first that matches counts. */
    private final Map<String, Pattern> areas = new LinkedHashMap<>();

    private OpenApiDocument() {
        for (JsonNode tag : document.get("tags")) {
            areas.put(
                    tag.get("name").asString(),
                    Pattern.compile(((ObjectNode) tag).remove("paths").asString()));
        }
    }

    static ObjectNode of(List<Route> routes) {
        OpenApiDocument rendering = new OpenApiDocument();
        routes.stream()
                .filter(route -> !route.isCatchAll())
                .sorted(Comparator.comparing(Route::path).thenComparing(route -> METHODS.indexOf(route.method())))
                .forEach(rendering::add);
        rendering.document.withObject("/components/schemas").setAll(rendering.schemas.components());
        return rendering.document;
    }

    private void add(Route route) {
        ObjectNode node = document.withObjectProperty("paths")
                .withObjectProperty(route.path())
                .putObject(route.method().toLowerCase(Locale.ROOT));
        node.put("operationId", id(route))
                .put("summary", route.operation().summary())
                .put("description", permission(route.access().rule()));
        node.putArray("tags").add(tag(route));
        addSecurity(route.access().rule(), node);
        addRequest(route, node);
        addResponses(route, node.putObject("responses"));
    }

    /** {@code GET /v3/admin/ns/drain/list} is {@code getV3AdminNsDrainList}. */
    private static String id(Route route) {
        String path = route.path().equals("/") ? "root" : route.path().replace("{", "by/");
        return route.method().toLowerCase(Locale.ROOT)
                + Arrays.stream(path.split("\\W+"))
                        .map(word -> capitalize(word))
                        .collect(Collectors.joining());
    }

    /** A path outside all areas is tagged with its first segment. */
    private String tag(Route route) {
        return areas.entrySet().stream()
                .filter(area -> area.getValue().matcher(route.path()).find())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseGet(() -> capitalize(route.path().split("/", 3)[1]));
    }

    private static String permission(Rule rule) {
        String what = rule.verb() == null
                ? "a login"
                : "the permission `" + rule.verb().name().toLowerCase(Locale.ROOT) + "`";
        return switch (rule.need()) {
            case NOTHING -> "Needs no login.";
            case CLIENT, OPERATOR, USER, METRICS -> "Needs " + what + " in access mode `required`.";
            case NAMESPACE_ADMIN -> "Needs the administrator in access mode `required`.";
            case CHECKER -> "Needs " + what + ": in every access mode, unless the check is `NONE`.";
            case ACCOUNT -> "Needs a login in every access mode.";
            case ADMINISTRATOR -> "Needs the administrator in every access mode.";
        };
    }

    /** The document's own {@code security} makes the login optional. */
    private static void addSecurity(Rule rule, ObjectNode node) {
        switch (rule.need()) {
            case NOTHING -> node.putArray("security");
            case ACCOUNT, ADMINISTRATOR -> node.set("security", JSON.readTree("[{\"basic\":[]},{\"token\":[]}]"));
            default -> {}
        }
    }

    private void addRequest(Route route, ObjectNode node) {
        Map<String, Param<?>> byName = new LinkedHashMap<>();
        route.operation().parameters().forEach(param -> byName.putIfAbsent(param.name(), param));
        List<Param<?>> query = byName.values().stream()
                .filter(param -> place(route, param).equals("query"))
                .toList();
        List<Content> bodies = route.operation().bodies();
        boolean asForm = FORM_METHODS.contains(route.method())
                && route.dialect().bodyTypes().contains(Dialect.FORM)
                && !(route.handler() instanceof StreamHandler.Streaming)
                && bodies.isEmpty()
                && !query.isEmpty();
        for (Param<?> param : byName.values()) {
            if (!asForm || !query.contains(param)) {
                node.withArrayProperty("parameters").add(parameter(param, place(route, param)));
            }
        }
        if (asForm || !bodies.isEmpty()) {
            ObjectNode content = content(bodies);
            if (asForm || content.has(Dialect.FORM)) {
                content.putObject(Dialect.FORM).set("schema", form(query));
            }
            if (content.has(MULTIPART)) {
                content.putObject(MULTIPART)
                        .putObject("schema")
                        .put("type", "object")
                        .putObject("properties")
                        .set("file", schemas.of(byte[].class));
            }
            boolean required = !asForm || query.stream().anyMatch(OpenApiDocument::isRequired);
            node.putObject("requestBody").put("required", required).set("content", content);
        }
    }

    private static String place(Route route, Param<?> param) {
        if (route.segmentOf(param.name()) >= 0) {
            return "path";
        }
        return param.isHeader() ? "header" : "query";
    }

    private static boolean isRequired(Param<?> param) {
        return param instanceof Param.Given<?> given && given.otherwise() == null;
    }

    private ObjectNode parameter(Param<?> param, String place) {
        ObjectNode parameter = JSON.createObjectNode().put("name", param.name()).put("in", place);
        if (isRequired(param) || place.equals("path")) {
            parameter.put("required", true);
        }
        return parameter.set("schema", schema(param)).put("description", param.description());
    }

    private ObjectNode form(List<Param<?>> fields) {
        ObjectNode form = JSON.createObjectNode().put("type", "object");
        ObjectNode properties = form.putObject("properties");
        for (Param<?> field : fields) {
            properties.set(field.name(), schema(field).put("description", field.description()));
            if (isRequired(field)) {
                form.withArrayProperty("required").add(field.name());
            }
        }
        return form;
    }

    private ObjectNode schema(Param<?> param) {
        ObjectNode schema = schemas.of(param.type());
        param.choices().forEach(choice -> schema.withArrayProperty("enum").add(choice));
        Object otherwise = param instanceof Param.Given<?> given ? given.otherwise() : null;
        if (otherwise instanceof Enum<?> constant) {
            param.choices().stream()
                    .filter(constant.name()::equalsIgnoreCase)
                    .forEach(choice -> schema.put("default", choice));
        } else if (param.type().isInstance(otherwise) && !STANDS_FOR_NONE.contains(otherwise)) {
            schema.set("default", JSON.valueToTree(otherwise));
        }
        return schema;
    }

    private void addResponses(Route route, ObjectNode responses) {
        List<Content> contents = route.operation().responses();
        ObjectNode success = responses
                .putObject(String.valueOf(
                        contents.isEmpty() ? 200 : contents.get(0).status()))
                .put("description", "Success.");
        if (contents.stream().noneMatch(each -> each.mediaType().isEmpty())) {
            success.set("content", content(contents));
        }
        if (route.mount().prefix().equals(EurekaFeature.PREFIX)) {
            responses.putObject("default").put("$ref", "#/components/responses/EurekaError");
            return;
        }
        if (route.access().rule().need() != Rule.Need.NOTHING && route.mount().dialect() instanceof NacosDialect) {
            String denial = route.mount().dialect() == NacosDialect.V3 ? "DeniedV3" : "Denied";
            responses.putObject("403").put("$ref", "#/components/responses/" + denial);
        }
        String type = route.dialect().error(ErrorCode.INVALID_PARAMETER, "").contentType();
        responses
                .putObject("default")
                .put("$ref", "#/components/responses/" + ("application/json".equals(type) ? "JsonError" : "TextError"));
    }

    private ObjectNode content(List<Content> contents) {
        Map<String, List<ObjectNode>> byType = new LinkedHashMap<>();
        contents.forEach(each -> byType.computeIfAbsent(each.mediaType(), any -> new ArrayList<>())
                .add(schemas.of(each)));
        ObjectNode node = JSON.createObjectNode();
        byType.forEach((type, shapes) -> node.putObject(type).set("schema", Schemas.anyOf(shapes)));
        return node;
    }
}
