package io.registry.server.core.model;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/**
 * The kinds of errors, for which the console has sentences in each language. A message cannot serve there: it is English,
 * and often what Nacos's clients match. An error without a kind has its {@link ErrorCode} for one.
 *
 * <p>A <i>fault</i> is a kind with its values, as one text that fits into a header, a body or a message between members:
 * {@code user-exists?name=rita}. The fault of a cause follows after a blank.
 */
public enum Fault {
    // Access
    LOGIN_NEEDED,
    LACKS_PERMISSION("action", "resource"),
    NOT_ALLOWED,
    TOKEN_NOT_ENOUGH,
    UNKNOWN_HOST,
    WRONG_LOGIN,
    TOO_MANY_LOGINS("seconds"),
    SOURCE_DOWN("source"),

    // Accounts
    ACCOUNT_NAME,
    USER_EXISTS("name"),
    NO_USER("name"),
    EXTERNAL_USER("name"),
    LAST_ADMINISTRATOR("name"),
    PASSWORD,
    UNSAFE_PASSWORD,
    NO_ROLE("role"),
    FIXED_ROLE("role"),
    HAS_ROLE("name", "role"),
    LACKS_ROLE("name", "role"),
    ROLE_OF_GROUP("name", "role"),
    NOT_GRANTED("role"),
    TOKEN_NAME,
    TOKEN_EXISTS("user", "name"),

    // The cluster
    NOT_WRITTEN,
    MAYBE_WRITTEN,
    MEMBER_BUSY,
    MEMBER_ADDRESS,
    MEMBER_EXISTS("address"),
    MEMBERS_FULL("max"),
    MEMBER_OLD("address"),
    MEMBER_USED("address"),
    MEMBER_SILENT("address", "raft"),
    MEMBER_ALIAS("address", "advertised"),
    MEMBER_LOST("address"),
    NO_MEMBER("address"),
    MAJORITY_NEEDED("left", "answering", "needed");

    /** Proxies allow a few kilobytes for all headers, and a character may take nine bytes. */
    private static final int VALUE_MAX = 160;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> names;

    Fault(String... names) {
        this.names = List.of(names);
    }

    /** Returns the names of the values, which the console's texts have in braces. */
    public List<String> names() {
        return names;
    }

    /** Returns the fault with these values, in the order of their names. */
    public String with(Object... values) {
        assert values.length == names.size() : this + " takes " + names;
        StringBuilder fault = new StringBuilder(kind(this));
        for (int i = 0; i < values.length; i++) {
            String value = UntrustedText.truncate(String.valueOf(values[i]), VALUE_MAX);
            fault.append(i == 0 ? '?' : '&').append(names.get(i)).append('=');
            fault.append(URLEncoder.encode(value, StandardCharsets.UTF_8));
        }
        return fault.toString();
    }

    public RegistryException error(ErrorCode code, String message, Object... values) {
        return restore(code, message, with(values));
    }

    /** Returns an error with {@link ErrorCode#INVALID_PARAMETER}. */
    public RegistryException invalid(String message, Object... values) {
        return error(ErrorCode.INVALID_PARAMETER, message, values);
    }

    /** Returns an error that says what another one has interrupted, and has its code. */
    public RegistryException after(RegistryException cause, String message, Object... values) {
        return restore(cause.code(), message, with(values) + " " + of(cause));
    }

    /** Returns the error of a fault that was passed on. An empty one, as from a member of 1.7.0, leaves only the code. */
    public static RegistryException restore(ErrorCode code, String message, String fault) {
        return fault.isEmpty() ? new RegistryException(code, message) : new Explained(code, message, fault);
    }

    public static String of(RegistryException error) {
        return error instanceof Explained explained ? explained.fault : kind(error.code());
    }

    /** Returns how the console names a constant of this class or of {@link ErrorCode}. */
    public static String kind(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static final class Explained extends RegistryException {
        private static final long serialVersionUID = 1L;

        private final String fault;

        Explained(ErrorCode code, String message, String fault) {
            super(code, message);
            this.fault = fault;
        }
    }
}
