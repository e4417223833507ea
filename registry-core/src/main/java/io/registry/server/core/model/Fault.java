package io.registry.server.core.model;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of errors, for which the console has sentences in each language. A message cannot serve there: it is English,
 * and often what Nacos's clients match. An error without a kind has its {@link ErrorCode} for one.
 *
 * <p>A <i>fault</i> is a kind with its values, as one text that fits into a header, a body or a message between members:
 * {@code user-exists?name=rita}. Further faults, such as that of a cause, follow after blanks.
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
    ROLE_EXISTS("role"),
    NO_ROLE("role"),
    FIXED_ROLE("role"),
    HAS_ROLE("name", "role"),
    LACKS_ROLE("name", "role"),
    ROLE_OF_GROUP("name", "role"),
    NOT_GRANTED("role"),
    TOKEN_NAME,
    TOKEN_EXISTS("user", "name"),

    // Changes of entries
    DOTS_AS_NAME,

    // The cluster
    NOT_WRITTEN,
    MAYBE_WRITTEN,
    MEMBER_BUSY,
    CALLER_BUSY,
    SCANS_BUSY,
    MEMBER_ADDRESS,
    MEMBER_EXISTS("address"),
    MEMBERS_FULL("max"),
    MEMBER_OLD("address"),
    MEMBER_USED("address"),
    MEMBER_SILENT("address", "raft"),
    MEMBER_ALIAS("address", "advertised"),
    MEMBER_LOST("address"),
    NO_MEMBER("address"),
    MAJORITY_NEEDED("left", "answering", "needed"),

    // Values
    CONFLICT,
    BAD_VALUE("parameter", "value"),
    REQUIRED("parameter"),
    TOO_LONG("parameter", "max"),
    WHOLE_NUMBER("parameter"),
    OUT_OF_RANGE("parameter", "min", "max"),
    TOO_MANY("max"),

    // Names, which the forms check too
    NAMESPACE_ID,
    NAMESPACE_NAME,
    SERVICE_NAME,
    GROUP_NAME,
    CLUSTER_NAME,
    HOST,
    PORT,
    DATA_ID,
    GRAY_NAME,
    ZONE_NAME,

    // Services and permissions
    NETWORK("value"),
    NETWORK_TAKEN("network", "zone"),
    EPHEMERAL_INSTANCE,
    NO_CLIENT,
    CHECK_PATH("value"),
    CHECK_HEADER_FORM("number"),
    CHECK_HEADER_NAME("name", "allowed"),
    NAMESPACE_NOT_EMPTY("id"),
    USELESS_PERMISSION("resource"),
    TOKEN_TOO_LONG("days"),
    NO_TOKEN,
    TOKENS_REMAIN("tokens"),
    SIMILAR_USERS("users"),
    JWTS_MAY_REMAIN,
    KEYS_FIXED,
    NOT_FINALIZED,
    REMOVED_MEMBER,

    // Entries
    AT_ENTRY("entry"),
    EMPTY_TEXT,
    TEXT_TOO_LARGE("bytes", "max"),
    TOO_MANY_TAGS("max"),
    MALFORMED("line", "column"),
    NO_ENTRY,
    NO_VERSION,
    ENTRIES_FULL("max"),
    TOO_MUCH_AT_ONCE,
    STOPPED("done", "total"),
    NO_RELEASE("name"),
    RELEASES_FULL("max"),
    EDITED_SINCE_RELEASE,
    RELEASES_IN_THE_WAY("names"),
    GRAY_ADDRESSES("value"),
    GRAY_LABELS("value"),
    GRAY_NAME_RESERVED,
    NAMESPACE_CHANGED,
    HISTORY_INCOMPLETE,
    CHANGED_SINCE_SET("entries"),

    // Warnings of a rollback
    NOT_HEALED("entries"),
    CANNOT_HEAL_ENCRYPTED,
    CANNOT_HEAL_FORMAT,
    CANNOT_HEAL_DELETION,

    // Archives
    NO_ZIP,
    ZIP_DAMAGED("file"),
    ZIP_ENCRYPTED,
    ZIP_METHOD,
    ZIP_TWICE("file"),
    ARCHIVE_EMPTY,
    ARCHIVE_TOO_MANY("max"),
    ARCHIVE_TOO_LARGE("max"),
    TWO_EXPORTS("first", "second"),
    MIXED_DIRECTORY("directory"),
    BAD_METADATA("file"),
    NOT_UTF8("position"),

    // Syntax
    YAML_INDENTATION,
    YAML_COLON("line"),
    YAML_TAB,
    YAML_QUOTES,
    YAML_OPEN_QUOTE("line"),
    DUPLICATE_KEY,
    BAD_SYNTAX,
    ENDS_EARLY,
    TEXT_AFTER_END,
    BAD_CHARACTER("code"),
    BAD_ESCAPE,
    NEAR_SECRET,
    ONE_TEXT,
    INVISIBLE("code"),
    FALSE_SPACE("code"),
    LOOKALIKE("character", "code"),
    BAD_TEXT,
    SLOW_DISK,

    // Messages that the server gives to versions
    FIRST_WRITE,
    SECOND_WRITE,
    UNDO_OF("id"),
    CHANGED_MEANWHILE;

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

    /** Gives this kind to an error that a shared method has worded. */
    public RegistryException on(RegistryException error, Object... values) {
        return error(error.code(), error.getMessage(), values);
    }

    /** Returns an error that says what another one has interrupted, and has its code. */
    public RegistryException after(RegistryException cause, String message, Object... values) {
        return restore(cause.code(), message, with(values) + " " + of(cause));
    }

    /** Returns the same error with another message, and adds where it has happened. */
    public static RegistryException at(String entry, RegistryException error, String message) {
        return restore(error.code(), message, of(error) + " " + AT_ENTRY.with(entry));
    }

    /** Returns the error of a fault that was passed on. An empty one leaves only the code. */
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

    public Note note(String text, Object... values) {
        return new Note(text, with(values));
    }

    /** A warning beside a success, with its fault. */
    public record Note(String text, String fault) {
        /** Returns null for none. */
        public static @Nullable Note join(List<Note> notes) {
            return notes.stream()
                    .reduce((a, b) -> new Note(a.text + "; " + b.text, a.fault + " " + b.fault))
                    .orElse(null);
        }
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
