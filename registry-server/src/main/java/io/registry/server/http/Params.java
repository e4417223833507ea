package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a request's query string and form body, for any method. The first value of a name counts, so the
 * query overrides the body. Handlers read the constants that their {@link Operation} declares; reading by name is for
 * what runs before any handler, such as authorization and the audit log.
 *
 * <p>Values are decoded as UTF-8 and otherwise stored unchanged. Lookups are linear: a request has about ten
 * parameters, and hashing them would cost more.
 *
 * <p>A value may have 65536 characters. Only the body's size limits {@code content}, {@code Listening-Configs}, {@code
 * ids}, a login's {@code username}, and the parameters with JSON, which may have 20000 values.
 *
 * <p><b>Threading</b>: immutable.
 */
public final class Params {

    /** The largest call of the protocol has about twenty parameters. */
    static final int COUNT_MAX = 256;

    private final List<String> namesAndValues;

    private final @Nullable Route route;

    private Params(List<String> namesAndValues, @Nullable Route route) {
        this.namesAndValues = namesAndValues;
        this.route = route;
    }

    /**
     * Parses a query string and a form body.
     *
     * @param query the query string as it was sent, or null
     * @param form the urlencoded body, or an empty array
     * @throws RegistryException if an escape is malformed or there are more than {@value #COUNT_MAX} parameters
     */
    public static Params parse(@Nullable String query, byte[] form) {
        List<String> pairs = new ArrayList<>(24);
        if (query != null && !query.isEmpty()) {
            // Tomcat maps each byte of the request line to one character.
            split(query.getBytes(StandardCharsets.ISO_8859_1), pairs);
        }
        if (form.length > 0) {
            split(form, pairs);
        }
        return new Params(pairs, null);
    }

    Params plus(Map<String, String> fields) {
        List<String> pairs = new ArrayList<>(namesAndValues);
        fields.forEach((name, value) -> Collections.addAll(pairs, name, value));
        return new Params(pairs, route);
    }

    Params on(Route route) {
        return new Params(namesAndValues, route);
    }

    /** Returns the value of an optional parameter, or null. Throws a {@link RegistryException} if it is invalid. */
    public <T> @Nullable T get(Param<T> param) {
        return param.parse(raw(declared(param)));
    }

    /** Returns the value or the default. Throws a {@link RegistryException} if it is invalid, or required and absent. */
    public <T> T get(Param.Given<T> param) {
        T value = param.parse(raw(declared(param)));
        return value != null ? value : param.absent(dialect());
    }

    public <T> T get(ParamGroup<T> group) {
        return group.reader().apply(this);
    }

    /** Returns the value of a parameter that has two names, or null. Rejects a call that gives them different values. */
    public <T> @Nullable T either(Param<T> param, Param<T> alias) {
        T value = get(param);
        T other = get(alias);
        if (value != null && other != null && !value.equals(other)) {
            throw alias.refusal(other, "the same as " + param.name() + ", or only one of them");
        }
        return value == null ? other : value;
    }

    /** Returns the trimmed text without converting it, or null if the parameter is absent or blank. */
    public @Nullable String sent(Param<?> param) {
        return text(param.name());
    }

    /** Rejects a call without a required parameter, for when that error comes before those of other values. */
    public void require(Param.Given<?> param) {
        if (sent(param) == null) {
            get(param);
        }
    }

    /** Rejects parameters that the call would ignore. It would then affect more than the caller meant. They need not be declared. */
    public void refuse(String expected, Param<?>... unwanted) {
        for (Param<?> param : unwanted) {
            String value = sent(param);
            if (value != null) {
                throw param.refusal(value, expected);
            }
        }
    }

    public Dialect dialect() {
        return route == null ? Dialect.JSON : route.dialect();
    }

    /** Returns whether a parameter was sent, blank or not. */
    public boolean has(Param<?> param) {
        return raw(declared(param)) != null;
    }

    /** Tests run with assertions, so they find a parameter that the description of the API lacks. */
    String declared(Param<?> param) {
        assert route == null || route.operation().declares(param)
                : route.method() + " " + route.path() + " reads " + param.name() + " without declaring it";
        return param.name();
    }

    /** Returns the error for an invalid value, which names the parameter, the value and the rule. */
    public static RegistryException refusal(String name, String value, String expected) {
        return Fault.BAD_VALUE.error(
                "Parameter '" + UntrustedText.truncate(name) + "': " + UntrustedText.truncate(value) + " (expected: "
                        + expected + ")",
                name,
                value);
    }

    /** Returns the first value of a parameter as it was sent, or null if it is absent. */
    public @Nullable String raw(String name) {
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            if (namesAndValues.get(i).equals(name)) {
                return namesAndValues.get(i + 1);
            }
        }
        return null;
    }

    /** Returns the first value of a parameter, trimmed, or null if it is absent or blank. */
    public @Nullable String text(String name) {
        String value = raw(name);
        if (value == null || value.isBlank()) {
            return null;
        }
        return isOnlyControl(value) ? value : value.trim();
    }

    /** Trimming also removes control characters. It would make such a value blank, and so the default. */
    static boolean isOnlyControl(String value) {
        return value.trim().isBlank() && !value.isBlank();
    }

    /** Returns the first value of a parameter, trimmed, or the given one if it is absent or blank. */
    public String text(String name, String otherwise) {
        String value = text(name);
        return value == null ? otherwise : value;
    }

    /** Returns all values of a parameter as they were sent. */
    public List<String> all(String name) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            if (namesAndValues.get(i).equals(name)) {
                values.add(namesAndValues.get(i + 1));
            }
        }
        return values;
    }

    /** Returns the first value of every parameter as it was sent, for a call whose caller chooses the names. */
    public Map<String, String> asMap() {
        Map<String, String> all = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            all.putIfAbsent(namesAndValues.get(i), namesAndValues.get(i + 1));
        }
        return all;
    }

    /** Returns whether there is a parameter of this name, blank or not. */
    public boolean has(String name) {
        return raw(name) != null;
    }

    private static void split(byte[] bytes, List<String> pairs) {
        int start = 0;
        for (int i = 0; i <= bytes.length; i++) {
            if (i < bytes.length && bytes[i] != '&') {
                continue;
            }
            if (i > start) {
                if (pairs.size() >= 2 * COUNT_MAX) {
                    throw new RegistryException(
                            ErrorCode.INVALID_PARAMETER, "too many parameters (expected: at most " + COUNT_MAX + ")");
                }
                int equals = start;
                while (equals < i && bytes[equals] != '=') {
                    equals++;
                }
                String name = decode("name", bytes, start, equals);
                pairs.add(name);
                pairs.add(equals < i ? decode(name, bytes, equals + 1, i) : "");
            }
            start = i + 1;
        }
    }

    /**
     * Decodes percent escapes, and {@code +} as a space.
     *
     * @param name the parameter's name, for the error message
     */
    private static String decode(String name, byte[] bytes, int from, int to) {
        int i = from;
        while (i < to && bytes[i] != '%' && bytes[i] != '+') {
            i++;
        }
        byte[] decoded = bytes;
        int first = from;
        int length = to - from;
        if (i < to) {
            decoded = new byte[length];
            first = 0;
            length = i - from;
            System.arraycopy(bytes, from, decoded, 0, length);
        }
        while (i < to) {
            byte b = bytes[i++];
            if (b == '%') {
                int escape = escape(bytes, i, to);
                if (escape < 0) {
                    // Without the value: it may hold secrets, and proxies and logs may store the response.
                    throw refusal(
                            UntrustedText.sanitize(name),
                            "unreadable at byte " + (i - 1 - from),
                            "two hex digits after each percent sign");
                }
                b = (byte) escape;
                i += 2;
            } else if (b == '+') {
                b = ' ';
            }
            decoded[length++] = b;
        }
        String text = new String(decoded, first, length, StandardCharsets.UTF_8);
        // The strict decoder is slower. It tells a U+FFFD that the caller sent from one that decoding inserted.
        return text.indexOf('\ufffd') < 0 ? text : Utf8Text.decode(name, ByteBuffer.wrap(decoded, first, length));
    }

    /** Returns the value of two hex digits, or -1 if they are malformed. */
    private static int escape(byte[] bytes, int at, int to) {
        int high = at + 1 < to ? Character.digit(bytes[at], 16) : -1;
        int low = at + 1 < to ? Character.digit(bytes[at + 1], 16) : -1;
        return high < 0 || low < 0 ? -1 : high << 4 | low;
    }

    /** Decodes percent escapes in one segment of a path, where {@code +} is itself. */
    static String decodeSegment(String segment) {
        byte[] bytes = segment.replace("+", "%2B").getBytes(StandardCharsets.ISO_8859_1);
        return decode("path", bytes, 0, bytes.length);
    }
}
