package io.registry.server.auth;

import io.registry.server.core.event.RegistryEvent.Refused;
import io.registry.server.core.model.Fault;
import java.util.List;

/** Why a call was denied, for the console's texts. Records of every version hold only the error that the caller got. */
public enum DenialKind {
    NO_LOGIN(Logins.NO_LOGIN),
    WRONG_LOGIN(Logins.WRONG_LOGIN, "login failed"),
    UNKNOWN_USER(Logins.UNKNOWN),
    NO_PERMISSION(AccessPolicy.NOT_ALLOWED),
    EXPIRED(Refused.EXPIRED),
    INVALID_TOKEN("token invalid!"),
    ENDED_TOKEN(ApiTokens.ENDED),
    OTHER_KEY(Refused.OTHER_KEY, Refused.OTHER_ALGORITHM),
    TOO_MANY_FAILURES("too many failed logins"),
    TOO_MANY_LOGINS("too many logins in progress"),
    FOLDED("others within a minute"),
    /** The console adds the error as a detail. */
    OTHER;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> errors;

    DenialKind(String... errors) {
        this.errors = List.of(errors);
    }

    /** Returns the name of the kind. A record may have shortened the advice at the end of an error. */
    public static String of(String error) {
        for (DenialKind kind : values()) {
            if (kind.has(error)) {
                return Fault.kind(kind);
            }
        }
        return Fault.kind(OTHER);
    }

    boolean has(String error) {
        return errors.stream().anyMatch(each -> withoutAdvice(each).equals(withoutAdvice(error)));
    }

    private static String withoutAdvice(String error) {
        return error.split(" \\((expected|missing)", 2)[0];
    }
}
