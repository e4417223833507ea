package io.registry.server.http;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import java.lang.reflect.Executable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.InvalidNullException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/**
 * Reads a request's JSON into a record. A component is required unless it is {@code @Nullable}, and an unknown field is
 * an error. The record's constructor may throw a {@link RegistryException} to reject a value.
 */
final class JsonBody {

    /** A clone of 10,000 entries has eight tokens for each. */
    private static final JsonFactory PARSERS = parsers(100_000)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** An instance has two tokens for each key of its metadata. */
    private static final JsonFactory LENIENT_PARSERS = parsers(40_000).build();

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .annotationIntrospector(new NullableComponents(Nulls.FAIL))
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .withCoercionConfig(
                    LogicalType.Textual,
                    text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
            .build();

    private static final JsonMapper LENIENT = JsonMapper.builder()
            .annotationIntrospector(new NullableComponents(Nulls.SKIP))
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private JsonBody() {}

    private static JsonFactoryBuilder parsers(int tokensMax) {
        return JsonFactory.builder()
                .streamReadConstraints(
                        StreamReadConstraints.builder().maxTokenCount(tokensMax).build());
    }

    static <T> T read(byte[] body, Class<T> type) {
        return read(PARSERS, MAPPER, body, type);
    }

    static <T> T readLeniently(byte[] body, Class<T> type) {
        return read(LENIENT_PARSERS, LENIENT, body, type);
    }

    /** Jackson's own messages are not passed on: they name classes. */
    private static <T> T read(JsonFactory parsers, JsonMapper mapper, byte[] body, Class<T> type) {
        // A factory keeps the names that it has read, so each body gets its own.
        try (JsonParser parser = parsers.copy().createParser(ObjectReadContext.empty(), body)) {
            T value = body.length == 0 ? null : mapper.readValue(parser, type);
            if (value == null) {
                throw invalid("body: absent (expected: JSON)");
            }
            return value;
        } catch (UnrecognizedPropertyException e) {
            String known = e.getKnownPropertyIds().stream()
                    .map(String::valueOf)
                    .sorted()
                    .collect(Collectors.joining(", "));
            throw invalid(field(e) + ": unknown (expected: one of " + known + ")");
        } catch (InvalidNullException e) {
            throw Fault.REQUIRED.error(field(e) + ": absent (expected: a value)", field(e));
        } catch (ValueInstantiationException e) {
            throw e.getCause() instanceof RegistryException rejection ? rejection : e;
        } catch (InvalidDefinitionException e) {
            throw new IllegalStateException(type + " cannot be read from JSON", e);
        } catch (DatabindException | InputCoercionException e) {
            throw invalid(field(e) + ": of the wrong type or range" + position(e) + " (expected: as in openapi.json)");
        } catch (StreamConstraintsException e) {
            StreamReadConstraints max = parsers.streamReadConstraints();
            throw invalid("body: too complex (expected: JSON of at most " + max.getMaxTokenCount() + " tokens and "
                    + max.getMaxNestingDepth() + " levels, with " + max.getMaxNameLength()
                    + " characters in a name and "
                    + max.getMaxNumberLength() + " in a number)");
        } catch (JacksonException e) {
            throw invalid("body: malformed" + position(e) + " (expected: JSON, each field once)");
        }
    }

    private static String field(JacksonException e) {
        return UntrustedText.truncate(e.getPath().stream()
                .map(step ->
                        step.getPropertyName() == null ? "[" + step.getIndex() + "]" : "." + step.getPropertyName())
                .collect(Collectors.joining("", "body", "")));
    }

    private static String position(JacksonException e) {
        return e.getLocation() == null
                ? ""
                : " at line " + e.getLocation().getLineNr() + ", column "
                        + e.getLocation().getColumnNr();
    }

    private static RegistryException invalid(String message) {
        return Fault.BAD_PARAMETER.error(message, "body");
    }

    /** Jackson does not see annotations of types, which is what JSpecify's are. */
    private static final class NullableComponents extends JacksonAnnotationIntrospector {

        private static final long serialVersionUID = 1L;

        private final Nulls inContainers;

        NullableComponents(Nulls inContainers) {
            this.inContainers = inContainers;
        }

        @Override
        public JsonSetter.Value findSetterInfo(MapperConfig<?> config, Annotated annotated) {
            if (annotated instanceof AnnotatedParameter parameter
                    && parameter.getMember() instanceof Executable creator) {
                boolean nullable =
                        creator.getAnnotatedParameterTypes()[parameter.getIndex()].isAnnotationPresent(Nullable.class);
                return JsonSetter.Value.forValueNulls(nullable ? Nulls.SET : Nulls.FAIL, inContainers);
            }
            return super.findSetterInfo(config, annotated);
        }
    }
}
