package io.registry.server.openapi;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.registry.server.http.Operation.Content;
import io.registry.server.http.RecordJson;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Makes the JSON schemas of types as {@link RecordJson} writes them. Each record becomes a named component. */
final class Schemas {

    private static final JsonMapper JSON = RecordJson.MAPPER;

    private static final Map<Class<?>, String> SCALARS = Map.of(
            String.class, "string",
            Boolean.class, "boolean",
            Integer.class, "integer int32",
            Long.class, "integer int64",
            Float.class, "number float",
            Double.class, "number double",
            Number.class, "number",
            BigDecimal.class, "number",
            byte[].class, "string binary",
            Void.class, "null");

    private final Map<String, ObjectNode> components = new TreeMap<>();
    private final Map<String, JavaType> owners = new HashMap<>();

    /** Returns the components that the schemas so far refer to, by name. */
    Map<String, ObjectNode> components() {
        return components;
    }

    ObjectNode of(Class<?> type) {
        return of(JSON.constructType(type));
    }

    ObjectNode of(Content content) {
        JavaType type = content.arguments().isEmpty()
                ? JSON.constructType(content.type())
                : JSON.getTypeFactory()
                        .constructParametricType(
                                content.type(), content.arguments().toArray(Class<?>[]::new));
        return of(content.enveloped() ? JSON.getTypeFactory().constructParametricType(Result.class, type) : type);
    }

    /** Describes the envelope, which the server writes by hand. */
    record Result<T>(
            int code,
            String message,
            T data,
            @Nullable List<String> unreachable,
            @Nullable String warning) {}

    private ObjectNode of(JavaType type) {
        Class<?> raw = ClassUtils.resolvePrimitiveIfNecessary(type.getRawClass());
        ObjectNode schema = JSON.createObjectNode();
        String scalar = SCALARS.get(raw);
        if (scalar != null) {
            String[] typeAndFormat = scalar.split(" ", 2);
            schema.put("type", typeAndFormat[0]);
            return typeAndFormat.length == 1 ? schema : schema.put("format", typeAndFormat[1]);
        }
        if (raw == Object.class || JsonNode.class.isAssignableFrom(raw)) {
            return schema;
        }
        if (raw.isEnum()) {
            return schema.put("type", "string").set("enum", JSON.valueToTree(raw.getEnumConstants()));
        }
        if (type.isMapLikeType()) {
            return schema.put("type", "object").set("additionalProperties", of(type.getContentType()));
        }
        if (type.isContainerType()) {
            return schema.put("type", "array").set("items", of(type.getContentType()));
        }
        if (raw.isSealed()) {
            return anyOf(
                    Arrays.stream(raw.getPermittedSubclasses()).map(this::of).toList());
        }
        if (!raw.isRecord()) {
            throw new IllegalArgumentException("type: " + type + " (expected: a record, enum, list, map or scalar)");
        }
        AnnotatedMember value = describe(type).findJsonValueAccessor();
        return value == null ? reference(type) : of(value.getType());
    }

    static ObjectNode anyOf(List<ObjectNode> schemas) {
        return schemas.size() == 1 ? schemas.get(0) : JSON.createObjectNode().set("anyOf", JSON.valueToTree(schemas));
    }

    private ObjectNode reference(JavaType record) {
        String name = name(record);
        JavaType owner = owners.putIfAbsent(name, record);
        if (owner == null) {
            components.put(name, object(record));
        } else if (!owner.equals(record) && !object(record).equals(components.get(name))) {
            throw new IllegalArgumentException(owner + " and " + record + " are both named " + name + "; rename one");
        }
        return JSON.createObjectNode().put("$ref", "#/components/schemas/" + name);
    }

    private ObjectNode object(JavaType record) {
        ObjectNode schema = JSON.createObjectNode().put("type", "object");
        addProperties(record, schema, true);
        return schema;
    }

    private void addProperties(JavaType record, ObjectNode schema, boolean present) {
        BeanDescription bean = describe(record);
        JsonInclude.Value ofRecord =
                bean.findPropertyInclusion(JSON.serializationConfig().getDefaultPropertyInclusion());
        for (BeanPropertyDefinition property : bean.findProperties()) {
            AnnotatedMember accessor = property.getAccessor();
            if (accessor == null) {
                // An unwrapped component appears a second time, as a parameter of the constructor.
                continue;
            }
            boolean nullable = accessor.getMember() instanceof Method method
                    && method.getAnnotatedReturnType().isAnnotationPresent(Nullable.class);
            if (accessor.hasAnnotation(JsonUnwrapped.class)) {
                addProperties(accessor.getType(), schema, present && !nullable);
                continue;
            }
            JsonInclude.Include inclusion =
                    ofRecord.withOverrides(property.findInclusion()).getValueInclusion();
            boolean always = inclusion == JsonInclude.Include.ALWAYS;
            ObjectNode value = accessor.hasAnnotation(JsonRawValue.class) ? of(Object.class) : of(accessor.getType());
            schema.withObjectProperty("properties").set(property.getName(), nullable && always ? orNull(value) : value);
            if (present && !nullable && (always || inclusion == JsonInclude.Include.NON_NULL)) {
                schema.withArrayProperty("required").add(property.getName());
            }
        }
    }

    private ObjectNode orNull(ObjectNode schema) {
        if (schema.isEmpty() || schema.equals(of(Void.class))) {
            return schema;
        }
        if (!schema.has("type") || schema.has("enum")) {
            return anyOf(List.of(schema, of(Void.class)));
        }
        return schema.set("type", JSON.createArrayNode().add(schema.get("type")).add("null"));
    }

    private static BeanDescription describe(JavaType type) {
        ClassIntrospector introspector = JSON.serializationConfig().classIntrospectorInstance();
        return introspector.introspectForSerialization(type, introspector.introspectClassAnnotations(type));
    }

    /**
     * Generated clients use these names, so none depends on which other types exist. A page of {@code DrainRoutes.Row}
     * is a {@code DrainRowPage}.
     */
    private static String name(JavaType type) {
        if (type.isContainerType()) {
            return name(type.getContentType()) + (type.isMapLikeType() ? "Map" : "List");
        }
        return type.getBindings().getTypeParameters().stream()
                        .map(Schemas::name)
                        .collect(Collectors.joining())
                + name(type.getRawClass());
    }

    /** A nested record takes the topic of its outer class, unless it names that already. */
    private static String name(Class<?> type) {
        String own = type.getSimpleName();
        Class<?> outer = type.getEnclosingClass();
        if (outer == null || type == Result.class) {
            return own;
        }
        String topic = outer.getSimpleName().replaceFirst("(Routes|Bodies|Api|Rows|Format|s)$", "");
        if (topic.endsWith(own)) {
            return topic;
        }
        return Arrays.stream(topic.split("(?=[A-Z])")).anyMatch(own::contains) ? own : topic + own;
    }
}
