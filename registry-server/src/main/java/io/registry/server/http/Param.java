package io.registry.server.http;

import io.registry.api.error.RegistryException;
import io.registry.proto.json.TruthWords;
import io.registry.server.core.model.Fault;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A parameter, declared once as a constant: the {@link Operation} lists it, and the handler reads it from {@link Params}.
 * It is optional until {@link #required} or {@link #orElse} makes it {@link Given}. A value is trimmed, and a blank one
 * counts as absent. One that is blank only after trimming, such as {@code %00}, is rejected. So is one of more than
 * {@value #LENGTH_MAX} characters, before it is converted, unless the parameter is {@link #large}.
 *
 * <p><b>Threading</b>: immutable.
 */
public sealed class Param<T> implements Input {

    /** The same as for a string over gRPC. Most parameters have a far lower limit of their own. */
    public static final int LENGTH_MAX = 64 * 1024;

    private static final String WHOLE = "a whole number";

    private enum Blanks {
        ABSENT,
        EMPTY,
        KEPT
    }

    /** What is known of a parameter whatever its value is converted to. */
    private record Spec(
            String name,
            String description,
            Class<?> type,
            List<String> choices,
            Blanks blanks,
            boolean header,
            boolean large) {}

    private final Spec spec;
    private final Function<String, T> parser;

    private Param(Spec spec, Function<String, T> parser) {
        this.spec = spec;
        this.parser = parser;
    }

    private static <T> Param<T> of(String name, String description, Class<?> type, Function<String, T> parser) {
        return new Param<>(new Spec(name, description, type, List.of(), Blanks.ABSENT, false, false), parser);
    }

    public static Param<String> text(String name, String description) {
        return of(name, description, String.class, text -> text);
    }

    public static Param<Integer> integer(String name, String description) {
        return of(name, description, Integer.class, number(name, Integer::valueOf, WHOLE));
    }

    public static Param<Long> longInteger(String name, String description) {
        return of(name, description, Long.class, number(name, Long::valueOf, WHOLE));
    }

    /** A count or a time. */
    public static Param<Long> natural(String name, String description) {
        String expected = "a whole number from 0";
        return of(name, description, Long.class, number(name, Long::valueOf, expected))
                .where(n -> n >= 0, expected);
    }

    /** Accepts NaN and infinities; the core checks the range. */
    public static Param<Double> decimal(String name, String description) {
        return of(name, description, Double.class, number(name, Double::valueOf, "a number"));
    }

    /** Accepts every spelling that {@link TruthWords} knows. */
    public static Param<Boolean> bool(String name, String description) {
        return of(name, description, Boolean.class, text -> {
            Boolean value = TruthWords.read(text);
            if (value == null) {
                throw Params.refusal(name, text, "true or false");
            }
            return value;
        });
    }

    /** One of some values, each spelled in one way. */
    public static <T> Param<T> choice(
            String name, String description, Collection<T> values, Function<T, String> spelling) {
        List<T> all = List.copyOf(values);
        List<String> choices = all.stream().map(spelling).toList();
        return new Param<>(new Spec(name, description, String.class, choices, Blanks.ABSENT, false, false), text -> {
            int at = choices.indexOf(text);
            if (at < 0) {
                throw Params.refusal(name, text, "one of " + String.join(", ", choices));
            }
            return all.get(at);
        });
    }

    private static <T> Function<String, T> number(String name, Function<String, T> parser, String expected) {
        return text -> {
            try {
                return parser.apply(text);
            } catch (NumberFormatException e) {
                RegistryException refusal = Params.refusal(name, text, expected);
                throw expected.equals(WHOLE) ? Fault.WHOLE_NUMBER.on(refusal, name) : refusal;
            }
        };
    }

    /** Converts a value that is present. The conversion throws a {@link RegistryException} to reject it. */
    public final <R> Param<R> map(Function<T, R> conversion) {
        return new Param<>(spec, parser.andThen(conversion));
    }

    /** Rejects a value that is present and breaks a rule. */
    public final Param<T> where(Predicate<T> rule, String expected) {
        return new Param<>(spec, text -> {
            T value = parser.apply(text);
            if (!rule.test(value)) {
                throw refusal(text, expected);
            }
            return value;
        });
    }

    /** Reads a blank value as the empty text. */
    public final Param<T> orBlank() {
        return with(Blanks.EMPTY, spec.header(), spec.large());
    }

    /** Reads the value as it was sent, as a password or a file's content needs it. */
    public final Param<T> untrimmed() {
        return with(Blanks.KEPT, spec.header(), spec.large());
    }

    /** Makes this a header, which {@link HttpCall#header(Param)} reads. */
    public final Param<T> inHeader() {
        return with(spec.blanks(), true, spec.large());
    }

    /** Lets the value fill the request's body. Whatever splits or parses it must limit the number of its elements. */
    public final Param<T> large() {
        return with(spec.blanks(), spec.header(), true);
    }

    private Param<T> with(Blanks blanks, boolean header, boolean large) {
        return new Param<>(
                new Spec(spec.name(), spec.description(), spec.type(), spec.choices(), blanks, header, large), parser);
    }

    /** Rejects a call without this parameter, in the words of the route's dialect. */
    public final Given<T> required() {
        return new Given<>(this, null, false, null);
    }

    /** Like {@link #required()}, where the protocol has a message that its dialect would not give. */
    public final Given<T> required(String message) {
        return new Given<>(this, null, false, message);
    }

    /** Like {@link #required()}, with the other message that Nacos has for the arguments of its controllers. */
    public final Given<T> argument() {
        return new Given<>(this, null, true, null);
    }

    public final Given<T> orElse(T otherwise) {
        return new Given<>(this, otherwise, false, null);
    }

    /** Returns the error for a value that breaks a rule which only the handler can check. */
    public final RegistryException refusal(Object value, String expected) {
        return Params.refusal(name(), value.toString(), expected);
    }

    public final String name() {
        return spec.name();
    }

    public final String description() {
        return spec.description();
    }

    /** Returns what a caller sends: {@code String}, {@code Integer}, {@code Long}, {@code Double} or {@code Boolean}. */
    public final Class<?> type() {
        return spec.type();
    }

    /** Returns the possible values, or none if they are not a fixed set. */
    public final List<String> choices() {
        return spec.choices();
    }

    public final boolean isHeader() {
        return spec.header();
    }

    public final boolean isLarge() {
        return spec.large();
    }

    boolean isArgument() {
        return false;
    }

    @Override
    public final List<Param<?>> params() {
        return List.of(this);
    }

    /** Converts a text that did not come as a parameter of its own, or rejects it. */
    public final T valueOf(String text) {
        checkLength(text);
        return parser.apply(text);
    }

    private void checkLength(String text) {
        if (text.length() > LENGTH_MAX && !spec.large()) {
            throw refusal(text.length() + " characters", "at most " + LENGTH_MAX);
        }
    }

    /** Returns the value of a text as it was sent, or null if it counts as absent. */
    final @Nullable T parse(@Nullable String sent) {
        if (sent == null) {
            return null;
        }
        checkLength(sent);
        if (spec.blanks() == Blanks.KEPT) {
            return parser.apply(sent);
        }
        if (Params.isOnlyControl(sent)) {
            throw refusal(sent, "more than control characters");
        }
        String text = sent.trim();
        return spec.blanks() == Blanks.ABSENT && text.isBlank() ? null : parser.apply(text);
    }

    /** A parameter that always has a value: it is required, or has a default. */
    public static final class Given<T> extends Param<T> {

        private final @Nullable T otherwise;
        private final boolean argument;
        private final @Nullable String missing;

        private Given(Param<T> param, @Nullable T otherwise, boolean argument, @Nullable String missing) {
            super(param.spec, param.parser);
            this.otherwise = otherwise;
            this.argument = argument;
            this.missing = missing;
        }

        /** Returns the default, or null if the parameter is required. */
        public @Nullable T otherwise() {
            return otherwise;
        }

        @Override
        boolean isArgument() {
            return argument;
        }

        T absent(Dialect dialect) {
            if (otherwise == null) {
                throw Fault.REQUIRED.error(missing == null ? dialect.missing(this) : missing, name());
            }
            return otherwise;
        }
    }
}
