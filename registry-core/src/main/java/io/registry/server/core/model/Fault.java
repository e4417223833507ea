package io.registry.server.core.model;

import com.google.common.collect.Maps;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of errors, for which the console has sentences in each language. A message cannot serve there: it is English,
 * and often what Nacos's clients match. An error without a kind has its {@link ErrorCode} for one.
 *
 * <p>A kind declares its code, which is {@code INVALID_PARAMETER} unless it names another, or its {@link Conflict}. The
 * status in each protocol follows from these.
 *
 * <p>A <i>fault</i> is a kind with its values, as one text that fits into a header, a body or a message between members:
 * {@code user-exists?name=rita}. Further faults, such as that of a cause, follow after blanks.
 */
public enum Fault {
    // Access
    LOGIN_NEEDED(ErrorCode.FORBIDDEN),
    LACKS_PERMISSION(ErrorCode.FORBIDDEN, "action", "resource"),
    NOT_ALLOWED(ErrorCode.FORBIDDEN),
    TOKEN_NOT_ENOUGH(ErrorCode.FORBIDDEN),
    UNKNOWN_HOST(ErrorCode.FORBIDDEN),
    WRONG_LOGIN(ErrorCode.FORBIDDEN),
    TOO_MANY_LOGINS(ErrorCode.OVER_LIMIT, "seconds"),
    SOURCE_DOWN(ErrorCode.NOT_READY, "source"),
    SOURCE_OFF(ErrorCode.ILLEGAL_STATE, "source"),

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
    STARTING(ErrorCode.NOT_READY),
    SERVER_STATUS(ErrorCode.NOT_READY, "status"),
    NOT_WRITTEN(ErrorCode.NO_LEADER),
    MAYBE_WRITTEN(ErrorCode.NO_LEADER),
    MEMBER_BUSY(Conflict.CLUSTER),
    CALLER_BUSY(ErrorCode.OVER_LIMIT),
    SCANS_BUSY(ErrorCode.OVER_LIMIT),
    MEMBER_ADDRESS,
    MEMBER_EXISTS(Conflict.CLUSTER, "address"),
    MEMBERS_FULL(Conflict.CLUSTER, "max"),
    MEMBER_OLD(Conflict.CLUSTER, "address"),
    MEMBER_USED(Conflict.CLUSTER, "address"),
    MEMBER_SILENT(Conflict.CLUSTER, "address", "raft"),
    MEMBER_ALIAS(Conflict.CLUSTER, "address", "advertised"),
    MEMBER_LOST(Conflict.CLUSTER, "address"),
    NO_MEMBER(ErrorCode.NOT_FOUND, "address"),
    MAJORITY_NEEDED(Conflict.CLUSTER, "left", "answering", "needed"),
    MEMBER_DOWN(Conflict.CLUSTER, "address"),
    MEMBERS_UNCHANGED(Conflict.CLUSTER),
    VERSIONS_DIFFER(Conflict.CLUSTER, "address"),
    STANDALONE(Conflict.CLUSTER),
    NOT_RESTORED(Conflict.CLUSTER),

    // Values
    CONFLICT(Conflict.ENTRIES),
    BAD_VALUE("parameter", "value"),
    BAD_PARAMETER("parameter"),
    REQUIRED(ErrorCode.MISSING_PARAMETER, "parameter"),
    TOO_LONG("parameter", "max"),
    WHOLE_NUMBER("parameter"),
    OUT_OF_RANGE("parameter", "min", "max"),
    TOO_MANY(ErrorCode.OVER_LIMIT, "max"),
    TOO_MANY_ITEMS("parameter", "max"),
    LIMIT_REACHED(ErrorCode.OVER_LIMIT),
    MEMORY_FULL(ErrorCode.OVER_LIMIT),
    BUSY(ErrorCode.OVER_LIMIT),
    LIST_TOO_LONG(ErrorCode.OVER_LIMIT),
    CHANGE_TOO_LARGE(ErrorCode.OVER_LIMIT, "max"),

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
    NO_CLIENT(ErrorCode.NOT_FOUND),
    NOTHING_SET,
    TOO_MANY_ADDRESSES(ErrorCode.OVER_LIMIT, "max"),
    FIXED_NAMESPACE,
    CHECK_PATH("value"),
    CHECK_HEADER_FORM("number"),
    CHECK_HEADER_NAME("name", "allowed"),
    NAMESPACE_NOT_EMPTY(ErrorCode.NAMESPACE_IN_USE, "id"),
    USELESS_PERMISSION("resource"),
    TOKEN_TOO_LONG("days"),
    NO_TOKEN(ErrorCode.NOT_FOUND),
    TOKENS_REMAIN("tokens"),
    SIMILAR_USERS("users"),
    JWTS_MAY_REMAIN,
    KEYS_FIXED(ErrorCode.ILLEGAL_STATE),
    NOT_FINALIZED(Conflict.CLUSTER),
    REMOVED_MEMBER(ErrorCode.NOT_READY),

    // Entries
    AT_ENTRY("entry"),
    EMPTY_TEXT,
    TEXT_TOO_LARGE("bytes", "max"),
    TOO_MANY_TAGS("max"),
    MALFORMED("line", "column"),
    NO_ENTRY(ErrorCode.NOT_FOUND),
    NO_VERSION(ErrorCode.NOT_FOUND),
    ENTRIES_FULL(ErrorCode.OVER_LIMIT, "max"),
    TOO_MUCH_AT_ONCE,
    STOPPED("done", "total"),
    NO_RELEASE(ErrorCode.NOT_FOUND, "name"),
    RELEASES_FULL("max"),
    EDITED_SINCE_RELEASE(Conflict.ENTRIES),
    RELEASES_IN_THE_WAY(Conflict.ENTRIES, "names"),
    GRAY_ADDRESSES("value"),
    GRAY_LABELS("value"),
    GRAY_NAME_RESERVED,
    NO_GRAY_RULE(ErrorCode.MISSING_PARAMETER),
    NAMESPACE_CHANGED(Conflict.ENTRIES),
    HISTORY_INCOMPLETE(Conflict.ENTRIES),
    SET_INCOMPLETE(Conflict.ENTRIES),
    CHANGED_SINCE_SET(Conflict.ENTRIES, "entries"),

    // Warnings of a rollback
    NOT_HEALED("entries"),
    CANNOT_HEAL_ENCRYPTED,
    CANNOT_HEAL_FORMAT,
    CANNOT_HEAL_DELETION,
    STILL_LOST,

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
    CHECK_TOO_SLOW(ErrorCode.OVER_LIMIT),
    SLOW_DISK(ErrorCode.NO_LEADER),

    // Messages that the server gives to versions
    FIRST_WRITE,
    SECOND_WRITE,
    UNDO_OF("id"),
    CHANGED_MEANWHILE(Conflict.ENTRIES);

    /** Proxies allow a few kilobytes for all headers, and a character may take nine bytes. */
    private static final int VALUE_MAX = 160;

    private static final Map<String, Fault> BY_KIND = Maps.uniqueIndex(List.of(values()), Fault::kind);

    /** {@link io.registry.api.check.Names}, which clients share, knows no kinds. Its messages have Nacos's fixed form. */
    private static final Pattern ILLEGAL_NAME = Pattern.compile("Param '([^']+)' is illegal");

    private static final Map<String, Fault> RULES_OF_NAMES = Map.of(
            "namespaceId/tenant", NAMESPACE_ID,
            "serviceName", SERVICE_NAME,
            "group", GROUP_NAME,
            "cluster", CLUSTER_NAME,
            "ip", HOST,
            "port", PORT);

    /** Whose present state forbids a change. A conflict has the code {@code ILLEGAL_STATE} and the HTTP status 409. */
    public enum Conflict {
        NONE,
        ENTRIES,
        CLUSTER
    }

    private final ErrorCode code;
    private final Conflict conflict;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> names;

    Fault(String... names) {
        this(ErrorCode.INVALID_PARAMETER, names);
    }

    Fault(ErrorCode code, String... names) {
        this(code, Conflict.NONE, names);
    }

    Fault(Conflict conflict, String... names) {
        this(ErrorCode.ILLEGAL_STATE, conflict, names);
    }

    Fault(ErrorCode code, Conflict conflict, String[] names) {
        this.code = code;
        this.conflict = conflict;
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

    public RegistryException error(String message, Object... values) {
        return as(code, message, values);
    }

    /** Returns an error whose message names what is wrong, its value and the rule. */
    public RegistryException refusal(String what, @Nullable Object found, String expected, Object... values) {
        return error(what + ": " + found + " (expected: " + expected + ")", values);
    }

    /** The same for a rule that has no kind of its own, and that the console's forms do not let users break. */
    public static RegistryException badParameter(String parameter, @Nullable Object found, String expected) {
        return BAD_PARAMETER.refusal(parameter, found, expected, parameter);
    }

    /** Returns an error with another code than the kind's, for a call whose callers rely on that. */
    public RegistryException as(ErrorCode other, String message, Object... values) {
        return restore(other, message, with(values));
    }

    /** Gives this kind to an error that a shared method has worded. */
    public RegistryException on(RegistryException error, Object... values) {
        return as(error.code(), error.getMessage(), values);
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
        if (error instanceof Explained explained) {
            return explained.fault;
        }
        Matcher illegal = ILLEGAL_NAME.matcher(error.getMessage());
        Fault rule = illegal.lookingAt() ? RULES_OF_NAMES.get(illegal.group(1)) : null;
        return kind(rule == null ? error.code() : rule);
    }

    /** Looks at the causes too. A member of a later version may name an unknown kind. */
    public static Conflict conflictOf(RegistryException error) {
        return Stream.of(of(error).split(" "))
                .map(fault -> BY_KIND.get(fault.split("\\?", 2)[0]))
                .filter(kind -> kind != null && kind.code == error.code())
                .findFirst()
                .map(kind -> kind.conflict)
                .orElse(Conflict.NONE);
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
